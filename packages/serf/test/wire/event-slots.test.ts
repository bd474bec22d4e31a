import { WireError } from "@x/swim/wire";
import { describe, expect, it } from "vitest";
import { encodeSerfMessage, StateCodec } from "../../src/wire/message-codec.ts";
import type { PushPullStateMessage, RecentUserEvents } from "../../src/wire/message.ts";

function slot(lamportTime: bigint, ...names: string[]): RecentUserEvents {
  return { lamportTime, events: names.map((name) => ({ name, payload: Uint8Array.of(1) })) };
}

function state(...events: (RecentUserEvents | undefined)[]): PushPullStateMessage {
  const times = { lamportTime: 1n, eventLamportTime: 9n, queryLamportTime: 1n };
  return { kind: "push-pull", ...times, statusTimes: undefined, leftMembers: [], events };
}

describe("the states of one member", () => {
  it("have the usual bytes while slots grow, are replaced and become empty", () => {
    const codec = new StateCodec();
    for (const each of [
      state(undefined, slot(1n, "a"), undefined),
      state(undefined, slot(1n, "a"), slot(2n, "b")),
      state(undefined, slot(1n, "a", "c"), slot(5n, "b")),
      state(slot(6n, "d"), undefined, slot(5n, "b")),
    ]) {
      expect(codec.encode(each)).toEqual(encodeSerfMessage(each));
    }
  });

  it("are decoded without the slots that it has sent itself, but with all that differ", () => {
    const codec = new StateCodec();
    codec.encode(state(slot(0n, "a"), slot(1n, "b"), slot(2n, "c"), slot(3n, "d")));
    const different = [slot(1n, "x"), slot(2n, "c", "y"), slot(8n, "d"), slot(4n, "z")];

    const decoded = codec.decode(encodeSerfMessage(state(slot(0n, "a"), ...different)));

    expect(decoded).toEqual(state(undefined, ...different));
  });

  it("keep no copy of a long slot, so that it is decoded again", () => {
    const codec = new StateCodec();
    const long = slot(1n, "b".repeat(2_000));

    const bytes = codec.encode(state(slot(0n, "a"), long));

    expect(codec.decode(bytes)).toEqual(state(undefined, long));
  });

  it("are refused if they end too early, also inside a known slot", () => {
    const codec = new StateCodec();
    const bytes = codec.encode(state(slot(0n, "a"), undefined));

    for (let length = 0; length < bytes.length; length += 1) {
      expect(() => codec.decode(bytes.subarray(0, length))).toThrow(WireError);
    }
  });
});
