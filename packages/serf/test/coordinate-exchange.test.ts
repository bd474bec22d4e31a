import { describe, expect, it } from "vitest";
import { CoordinateExchange } from "../src/coordinate-exchange.ts";
import { decodePingPayload, encodePingPayload } from "../src/wire/ping-payload.ts";
import { SerfParts, type SerfPartsSetup } from "./support/serf-parts.ts";
import { swimMember } from "./support/scripted-swim.ts";

const BAR = swimMember("bar");
const ORIGIN = { vector: [0, 0, 0, 0, 0, 0, 0, 0], error: 1.5, adjustment: 0, height: 1e-5 };

function exchange(setup: SerfPartsSetup = {}): {
  parts: SerfParts;
  coordinates: CoordinateExchange;
} {
  const parts = new SerfParts(setup).joined("bar");
  return { parts, coordinates: new CoordinateExchange(parts.context) };
}

describe("CoordinateExchange (Serf specification §16 rules 4 to 6)", () => {
  it("starts at the origin, and encodes it like HashiCorp Serf", () => {
    const { coordinates } = exchange();

    expect(Buffer.from(coordinates.ackPayload()).toString("hex")).toBe(
      "0184aa41646a7573746d656e74cb0000000000000000a54572726f72cb3ff8000000000000" +
        "a6486569676874cb3ee4f8b588e368f1a356656398" +
        "cb0000000000000000".repeat(8),
    );
    expect(coordinates.rttMs("self", "self")).toBeCloseTo(0.02);
  });

  it("updates its coordinate from a measured RTT, and stores the peer's coordinate", () => {
    const { coordinates } = exchange();
    const before = coordinates.ackPayload();

    coordinates.handlePing(BAR, 30, encodePingPayload(ORIGIN), 0);

    expect(coordinates.coordinateOf("bar")).toMatchObject({ vector: ORIGIN.vector });
    expect(coordinates.localCoordinate).not.toEqual(ORIGIN);
    expect(coordinates.ackPayload()).not.toEqual(before);
    expect(decodePingPayload(coordinates.ackPayload()).vector).toEqual(
      coordinates.localCoordinate.vector,
    );
    expect(coordinates.rttMs("bar", "self")).toBeGreaterThan(0);
  });

  it.each([
    ["another version", Uint8Array.from([2, ...encodePingPayload(ORIGIN).subarray(1)]), 10],
    ["another dimension", encodePingPayload({ ...ORIGIN, vector: [0] }), 10],
    ["a non-finite value", encodePingPayload({ ...ORIGIN, error: Number.NaN }), 10],
    ["malformed bytes", Uint8Array.from([1, 0xc1]), 10],
    ["a round trip of eleven seconds", encodePingPayload(ORIGIN), 11_000],
  ])("rejects and reports %s, and keeps sending its own coordinate", (_what, payload, rttMs) => {
    const { parts, coordinates } = exchange();

    coordinates.handlePing(BAR, rttMs, payload, 0);

    expect(coordinates.coordinateOf("bar")).toBeUndefined();
    expect(coordinates.localCoordinate).toMatchObject(ORIGIN);
    expect(parts.settle().reported("coordinate-rejected")).toHaveLength(1);
    expect(coordinates.ackPayload().length).toBeGreaterThan(0);
  });

  it("silently ignores an empty payload", () => {
    const { parts, coordinates } = exchange();
    coordinates.handlePing(BAR, 10, new Uint8Array(0), 0);
    expect(parts.settle().reported("coordinate-rejected")).toEqual([]);
  });

  it("stores coordinates only for known members, and forgets erased members", () => {
    const { coordinates } = exchange();
    coordinates.handlePing(swimMember("ghost"), 10, encodePingPayload(ORIGIN), 0);
    coordinates.handlePing(BAR, 10, encodePingPayload(ORIGIN), 0);
    expect(coordinates.coordinateOf("ghost")).toBeUndefined();

    coordinates.forget("bar");

    expect(coordinates.coordinateOf("bar")).toBeUndefined();
    expect(coordinates.rttMs("self", "bar")).toBeUndefined();
  });

  it("saves its coordinate once a minute, and restores it", () => {
    const written: unknown[] = [];
    const snapshot = {
      recordCoordinate: (coordinate: unknown) => written.push(coordinate),
    };
    const { coordinates } = exchange({ environment: { snapshot } });
    for (let ping = 0; ping < 5; ping += 1) {
      coordinates.handlePing(BAR, 50, encodePingPayload(ORIGIN), ping * 20_000);
    }
    expect(written).toHaveLength(2);

    const recovered = {
      alive: new Map(),
      failed: new Map(),
      lamportTime: 0n,
      eventLamportTime: 0n,
      queryLamportTime: 0n,
      coordinate: coordinates.localCoordinate,
    };
    const next = exchange({ environment: { recovered } });

    expect(next.coordinates.localCoordinate.vector).toEqual(coordinates.localCoordinate.vector);
  });
});
