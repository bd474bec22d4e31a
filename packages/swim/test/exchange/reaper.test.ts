import { describe, expect, it } from "vitest";
import type { Member } from "@x/swim";
import { entryOf, CoreHarness } from "../harness/core-harness.ts";
import { fillTable } from "../harness/gossip-helpers.ts";
import { asked, state } from "../harness/push-pull-helpers.ts";

/** Creates a core in a cluster of 12 live members and advances until it reaps a dead member. */
function justReaped(random: number, options = {}): CoreHarness {
  const environment = { random: () => random };
  const core = new CoreHarness({
    gossipToTheDeadMs: 1_000,
    lostMemberRetryMs: 5_000,
    ...options,
    environment,
  });
  fillTable(core, 12);
  core.receive({ kind: "dead", incarnation: 1, node: "m2", from: "m3" });
  while (core.swim.member("m2") !== undefined) core.advance(10);
  return core;
}

describe("a dead member that has been reaped", () => {
  it("is contacted after the retry interval", () => {
    const core = justReaped(0);

    core.advance(4_999);
    expect(core.dialled()).toEqual([]);
    core.advance(1);

    expect(core.reportsOf("lost-member-tried")).toMatchObject([{ name: "m2" }]);
  });

  it.each([
    ["m2", 2],
    ["foreign", 1],
  ])(
    "is sent our state only if vetoMerge accepts the members at its address (%s)",
    (name, count) => {
      const vetoMerge = ([first]: readonly Member[]) =>
        first?.name === "foreign" ? "no" : undefined;
      const core = justReaped(0, { delegate: { vetoMerge } });
      core.advance(5_000);
      const { message, streamId } = asked(core);

      core.answer(streamId, state([entryOf(name, 2, { incarnation: 9 })]));

      expect(message.nodes).toEqual([]);
      expect(core.swim.member(name)).toBeUndefined();
      expect(core.dialled()).toHaveLength(count);
    },
  );

  it("gives the delegate its regular state, not the state for a new member", () => {
    const merged: unknown[] = [];
    const mergeRemoteState = (bytes: Uint8Array, isJoin: boolean): void =>
      void merged.push([Buffer.from(bytes).toString(), isJoin]);
    const core = justReaped(0, { delegate: { mergeRemoteState } });
    core.advance(5_000);

    for (let count = 0; count < core.dialled().length; count += 1) {
      const { message, streamId } = asked(core);
      const { isJoin } = message;
      const userState = Buffer.from(isJoin ? "history" : "regular");
      core.answer(streamId, state([entryOf("m2", 2, { incarnation: 9 })], { isJoin, userState }));
    }

    expect(core.swim.member("m2")?.state).toBe("alive");
    expect(merged).toEqual([["regular", false]]);
  });

  it("is not contacted after its timeout", () => {
    const core = justReaped(0, { lostMemberTimeoutMs: 10_000 });

    core.advance(120_000);

    expect(core.reportsOf("lost-member-tried")).toHaveLength(1);
  });

  it("is contacted by three members on average", () => {
    const counts = [0.25, 0.26].map((random) => {
      const core = justReaped(random);
      core.advance(6_000);
      return core.dialled().length;
    });

    expect(counts).toEqual([1, 0]);
  });
});
