import { describe, expect, it } from "vitest";
import { findPassingSizes } from "../../../src/doctor/collect/path-mtu.ts";
import type { Prober } from "../../../src/doctor/collect/prober.ts";

/**
 * To test the inbound path, the doctor asks a peer over TCP to send back a datagram. The request is
 * this many bytes larger than that datagram.
 */
const REQUEST_BYTES = 130;
const CONNECTIONS = 8;

/**
 * Simulates a network path that drops UDP and TCP packets larger than `largestBytes`. Once more
 * than `CONNECTIONS` TCP requests are in flight at the same time, all TCP requests fail.
 */
function pathWith(largestBytes: number): Prober {
  let openCount = 0;
  let isBlocked = false;
  return async (names, { path, packetBytes = 0 }) => {
    const isStream = path !== "outward";
    if (isStream && (openCount += 1) > CONNECTIONS) isBlocked = true;
    await Promise.resolve();
    if (isStream) openCount -= 1;
    const passes = isStream
      ? !isBlocked && packetBytes + REQUEST_BYTES <= largestBytes
      : packetBytes <= largestBytes;
    return new Map(passes ? names.map((name) => [name, { delayMs: 1, failure: undefined }]) : []);
  };
}

describe("findPassingSizes", () => {
  it.each([
    ["1,100 with IPv6", 1_052, 1_050],
    ["1,280 with IPv6", 1_232, 1_232],
    ["1,280 with IPv4", 1_252, 1_252],
  ])(
    "finds the packet size for an MTU of %s, and detects that TCP is affected too",
    async (_, largestBytes, bytes) => {
      const found = await findPassingSizes({
        probe: pathWith(largestBytes),
        ownBytes: 1_400,
        outward: ["b"],
        inward: ["b"],
        programs: () => Promise.resolve(new Map()),
      });

      expect(found).toEqual({
        passing: new Map([["b", bytes]]),
        undecided: [],
        areStreamsLost: true,
      });
    },
  );
});
