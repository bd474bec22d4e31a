import { expect, it } from "vitest";
import { CoordinateClient, isCoordinate, rawDistanceSeconds } from "../src/index.ts";
import {
  defaultVivaldiOptions,
  referenceVivaldiOptions,
  resolveVivaldiOptions,
} from "../src/vivaldi-options.ts";

it("rawDistanceSeconds explains a missing coordinate in either position", () => {
  const { coordinate } = new CoordinateClient();

  expect(() => rawDistanceSeconds(undefined as never, coordinate)).toThrow("must have a vector");
  expect(() => rawDistanceSeconds(coordinate, undefined as never)).toThrow("must have a vector");
});

it("isCoordinate uses the default options when given null", () => {
  expect(isCoordinate(new CoordinateClient().coordinate, null as never)).toBe(true);
});

it("rejects null as the options", () => {
  expect(() => resolveVivaldiOptions(null as never)).toThrow("must be an object, got null");
});

it("reports an unknown nested option with its full path and the valid names", () => {
  expect(() => resolveVivaldiOptions({ refinement: { typo: 1 } } as never)).toThrow(
    /^refinement\.typo is not an option: expected one of \w+, \w+/,
  );
});

it("omits the default refinement only when every numeric option is given", () => {
  const { latencyFilterEvenMedian, ...numeric } = referenceVivaldiOptions;

  expect(resolveVivaldiOptions(numeric).refinement).toBeUndefined();
  expect(resolveVivaldiOptions({ latencyFilterEvenMedian }).refinement).toEqual(
    defaultVivaldiOptions.refinement,
  );
});
