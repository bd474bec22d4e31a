import { describe, expect, it } from "vitest";
import {
  areCompatible,
  type Coordinate,
  CoordinateClient,
  defaultVivaldiOptions,
  isCoordinate,
  isFiniteCoordinate,
  referenceVivaldiOptions,
} from "@x/vivaldi";

const { coordinate: valid } = new CoordinateClient();

describe.each([
  ["default", defaultVivaldiOptions],
  ["reference", referenceVivaldiOptions],
])("with the %s options", (_, options) => {
  it.each<[unknown, string]>([
    [null, "dimension-mismatch"],
    [undefined, "dimension-mismatch"],
    [{}, "dimension-mismatch"],
    [7, "dimension-mismatch"],
    [{ Vec: valid.vector, Error: 1.5, Adjustment: 0, Height: 0 }, "dimension-mismatch"],
    [{ ...valid, vector: "00000000" }, "dimension-mismatch"],
    [{ ...valid, vector: { length: 8 } }, "dimension-mismatch"],
    [{ vector: valid.vector }, "not-finite"],
    // A NaN that was sent as JSON arrives as null.
    [{ ...valid, vector: valid.vector.with(3, null as never) }, "not-finite"],
    [{ ...valid, error: null }, "not-finite"],
    [{ ...valid, height: "0.001" }, "not-finite"],
    [{ ...valid, adjustment: { valueOf: 1, toString: 1 } }, "not-finite"],
  ])("rejects %j and keeps the coordinate unchanged", (value, reason) => {
    const sent = value as Coordinate;
    const client = new CoordinateClient(options);
    const before = client.coordinate;

    const outcomes = [
      client.observe("b", sent, 0.02),
      client.restore(sent),
      client.setCoordinate(sent),
    ];

    expect(outcomes).toEqual(outcomes.map(() => ({ kind: "rejected", reason })));
    expect([client.coordinate, client.stats.rejected]).toEqual([before, 3]);
    expect(areCompatible(valid, sent)).toBe(reason === "not-finite");
    expect(areCompatible(sent, valid)).toBe(reason === "not-finite");
    expect(isFiniteCoordinate(sent)).toBe(false);
    expect(isCoordinate(value, options)).toBe(false);
  });
});

it("distanceTo explains the mistake when it is given unparsed JSON", () => {
  const client = new CoordinateClient();

  expect(() => client.distanceTo(JSON.stringify(client.coordinate) as never)).toThrow(
    "must have a vector: parse",
  );
});

it("isCoordinate accepts the same values as a client, and works as a filter callback", () => {
  const sent: unknown = JSON.parse(JSON.stringify(valid));
  const [flat, far] = [
    { ...valid, vector: [0, 0] },
    { ...valid, height: 11 },
  ];

  expect([null, sent, flat, far].filter(isCoordinate as (value: unknown) => boolean)).toEqual([
    valid,
  ]);
  expect(isCoordinate(flat, { ...defaultVivaldiOptions, dimensionality: 2 })).toBe(true);
  expect(isCoordinate(far, referenceVivaldiOptions)).toBe(true);
});

it.each([null, "0.02"])("rejects the RTT %j", (rtt) => {
  expect(new CoordinateClient().observe("b", valid, rtt as never)).toEqual({
    kind: "rejected",
    reason: "rtt-out-of-range",
  });
});

it("a client with default arguments accepts typed-array vectors", () => {
  const client = new CoordinateClient();
  const other = { ...valid, vector: new Float64Array(8) as never };

  for (let round = 0; round < 50; round++) client.observe("b", other, 0.02);

  expect(client.distanceTo(valid)).toBeCloseTo(0.02, 2);
});
