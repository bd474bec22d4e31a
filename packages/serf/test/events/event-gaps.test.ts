import { describe, expect, it } from "vitest";
import { encodeSerfMessage } from "../../src/wire/message-codec.ts";
import { SerfParts } from "../support/serf-parts.ts";

/** Events with these times arrive, 100 ms apart. @returns when repairs were requested. */
function repairsAfter(times: readonly number[], minimumTime = 0n): number[] {
  const parts = new SerfParts().joined("a");
  parts.userEvents.raiseMinimumTime(minimumTime);
  for (const time of times) {
    const event = { lamportTime: BigInt(time), name: "e", payload: undefined, coalesce: false };
    parts.intake.handle(encodeSerfMessage({ kind: "user-event", ...event }), parts.nowMs);
    parts.advance(100);
  }
  return parts.advance(60_000).swim.repairs;
}

describe("gaps in the times of events", () => {
  it.each([
    ["no gap", [1, 2, 2, 3], []],
    ["a gap that gossip fills", [1, 3, 2], []],
    ["a gap that stays", [1, 3, 4], [1_700]],
    ["a second gap while the first one is watched", [1, 3, 5, 2], [3_300]],
    ["a gap far longer than the window", [1, 1_000_000], [1_700]],
  ])("%s: %j asks for repairs at %j ms", (_what, times, repairs) => {
    expect(repairsAfter(times)).toEqual(repairs);
  });

  it("do not count before the first time that this member wants to hear", () => {
    expect(repairsAfter([10, 11], 10n)).toEqual([]);
  });
});
