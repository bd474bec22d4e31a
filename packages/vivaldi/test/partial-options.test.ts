import {
  CoordinateClient,
  defaultVivaldiOptions,
  isCoordinate,
  referenceVivaldiOptions,
  type VivaldiOptionsInput,
} from "@x/vivaldi";
import { describe, expect, it } from "vitest";

const origin = new CoordinateClient().coordinate;

function trained(options: VivaldiOptionsInput) {
  const client = new CoordinateClient(options, () => 0.3);
  for (const rttSeconds of [0.1, 0.3, 0.2, 0.4]) client.observe("peer", origin, rttSeconds);
  return client.coordinate;
}

describe("partial options", () => {
  it("are completed with defaults, including in nested objects", () => {
    const refinement = { ...defaultVivaldiOptions.refinement, heightShare: 1 };

    expect(trained({ gravityRho: 1 })).toEqual(
      trained({ ...defaultVivaldiOptions, gravityRho: 1 }),
    );
    expect(trained({ gravityRho: 1 })).not.toEqual(trained({}));
    expect(trained({ refinement: { heightShare: 1 } })).toEqual(trained({ refinement }));
    expect(trained({ refinement })).not.toEqual(trained({}));
    expect(trained({ gravityRho: undefined as never })).toEqual(trained(defaultVivaldiOptions));
  });

  it.each([
    [{ gravityRho: 100 }, false],
    [{ ...referenceVivaldiOptions, gravityRho: 100, unrelated: true }, true],
    [{ ...defaultVivaldiOptions, defence: undefined as never }, true],
  ])("enable defence by default, unlike a complete set of options: %#", (options, isAccepted) => {
    const distant = { ...origin, vector: [99, 0, 0, 0, 0, 0, 0, 0] };
    const client = new CoordinateClient(options);

    client.observe("peer", distant, 0.1);

    expect(client.stats.accepted).toBe(Number(isAccepted));
    expect(isCoordinate(distant, options)).toBe(isAccepted);
    expect(isCoordinate(origin, options)).toBe(true);
  });

  it.each([
    [{ gravity: 100 }, /^gravity is not an option: .*gravityRho/],
    [{ defence: { minError: 1 } }, /^defence.minError is not an option: .*errorMin/],
    [() => 0.5, /^options must be an object, got function$/],
  ])("are rejected for an unknown name or a non-object: %o", (options, message) => {
    expect(() => new CoordinateClient(options as never)).toThrow(message);
  });
});

it("converts numeric strings, and treats a blank string as omitted", () => {
  const heightWith = (heightMinSeconds: unknown): number =>
    new CoordinateClient({ heightMinSeconds } as never).coordinate.height;

  expect(heightWith("0.001")).toBe(0.001);
  expect(heightWith("")).toBe(heightWith(undefined));
  expect(() => heightWith("1ms")).toThrow("got 1ms");
});
