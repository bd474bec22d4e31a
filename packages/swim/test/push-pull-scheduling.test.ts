/** Tests push/pull peer selection, scheduling, catch-up after joins, and failure reporting. */
import { describe, expect, it } from "vitest";
import type { PushPullNode } from "@x/swim/wire";
import { scaledPushPullMs } from "../src/exchange/push-pull-interval.ts";
import { seededRandom } from "./harness/cluster.ts";
import {
  answerJoin,
  asked,
  entries,
  joined,
  startJoin,
  state,
} from "./harness/push-pull-helpers.ts";
import { aliveOf, endpoint, entryOf, CoreHarness } from "./harness/core-harness.ts";

const HOUR_MS = 3_600_000;

describe("scaledPushPullMs", () => {
  it("is the base interval up to 32 members, plus one interval per doubling", () => {
    const scaled = [1, 31, 32, 33, 64, 65, 128, 129].map((count) => scaledPushPullMs(10, count));

    expect(scaled).toEqual([10, 10, 10, 20, 20, 30, 30, 40]);
  });
});

describe("a periodic push/pull (behaviour specification §8)", () => {
  /** Advances one minute and returns the distinct addresses to which the core opened a stream. */
  function pushPullTargets(core: CoreHarness): string[] {
    core.advance(60_000);
    const targets = core.dialled().map(({ target }) => target.address);
    expect(targets.length === 0 || targets.length > 50).toBe(true);
    return [...new Set(targets)].sort();
  }
  const QUICK = { pushPullIntervalMs: 1_000, streamTimeoutMs: 10, gossipToTheDeadMs: HOUR_MS };
  const lost = [
    { kind: "suspect", incarnation: 1, node: "suspect", from: "x" },
    { kind: "dead", incarnation: 1, node: "dead", from: "x" },
    { kind: "dead", incarnation: 1, node: "left", from: "left" },
  ] as const;
  // The high multiplier keeps the suspect from being declared dead during a test.
  const LONG_SUSPICION = { ...QUICK, suspicionMultiplier: 1_000 };

  it("prefers an alive member", () => {
    const core = new CoreHarness(LONG_SUSPICION);
    core.receive([aliveOf("a", 2), aliveOf("b", 3)]);
    core.receive([aliveOf("suspect", 4), aliveOf("dead", 5), aliveOf("left", 6)]);
    core.receive(lost);

    expect(pushPullTargets(core)).toEqual(["10.0.0.2", "10.0.0.3"]);
  });

  it("falls back to a suspect if no peer is alive", () => {
    const core = new CoreHarness(LONG_SUSPICION);
    core.receive([aliveOf("suspect", 4), aliveOf("dead", 5), aliveOf("left", 6)]);
    core.receive(lost);

    expect(pushPullTargets(core)).toEqual(["10.0.0.4"]);
  });

  it("never targets the local member or a member that is dead or has left", () => {
    const core = new CoreHarness(LONG_SUSPICION);
    core.receive([aliveOf("dead", 5), aliveOf("left", 6)]);
    core.receive(lost.slice(1));

    expect(pushPullTargets(core)).toEqual([]);
  });

  it("can target both old and new members", () => {
    const core = joined(40, { pushPullIntervalMs: 1_000, streamTimeoutMs: 10 });
    core.advance(5_000);
    const dialledBefore = core.dialled().length;

    core.advance(60_000);

    const pushPulls = core.dialled().slice(dialledBefore);
    expect(pushPulls.length).toBe(30);
    expect(pushPulls.filter(({ target }) => target.port > 30).length).toBeGreaterThan(3);
  });

  it("sends the full member table and does not trigger catch-up", () => {
    // Disable eager gossip. Otherwise, learning of 40 members at once would count as a mass join
    // and start a catch-up push/pull.
    const core = new CoreHarness({ pushPullIntervalMs: 60_000, eagerGossip: false });
    core.dialWith(state(entries(40)));
    while (core.dialled().length === 0) core.advance(1_000);
    const { message, streamId } = asked(core);

    core.answer(streamId, state(entries(45)));
    core.advance(10_000);

    expect(message.isJoin).toBe(false);
    expect(message.nodes.length).toBe(41);
    expect(core.swim.memberCount).toBe(46);
    expect(core.dialled().length).toBe(1);
  });
});

describe("catch-up after a join", () => {
  it("is skipped if a periodic push/pull is due first", () => {
    const core = joined(40, { pushPullIntervalMs: 500, environment: { random: () => 0.5 } });

    core.advance(250);
    const { message } = asked(core);

    expect(message.nodes.length).toBe(41);
  });

  it("runs if periodic push/pulls are more than 1.6 s apart", () => {
    const sentRecordCount = (pushPullIntervalMs: number): number => {
      const core = joined(40, { pushPullIntervalMs, environment: { random: () => 0.999 } });
      core.advance(2_000);
      return asked(core).message.nodes.length;
    };

    // Above 32 members the interval doubles, so 800 ms becomes exactly 1.6 s. The record count
    // shows which kind of push/pull ran: a periodic one sends all 41 records, whereas a catch-up
    // sends only the local record.
    expect([sentRecordCount(800), sentRecordCount(801)]).toEqual([41, 1]);
  });

  it("repeats until two consecutive push/pulls find no new member", () => {
    const core = joined(40, { pushPullIntervalMs: HOUR_MS });
    const respond = (nodes: readonly PushPullNode[]): void => {
      core.advance(2_000);
      core.answer(asked(core).streamId, state(nodes));
    };

    respond([entryOf("m1", 2, { port: 2, incarnation: 2 })]);
    respond([entryOf("stranger", 3)]);
    respond([]);
    respond([]);
    core.advance(60_000);

    expect(core.swim.member("m1")?.incarnation).toBe(2);
    expect(core.swim.member("stranger")?.state).toBe("alive");
    // One join plus four catch-up push/pulls.
    expect(core.dialled().length).toBe(5);
  });

  /**
   * Keeps the core busy with membership updates for `durationMs`, by delivering alive claims for
   * five members every `everyMs`.
   */
  function busyFor(core: CoreHarness, durationMs: number, everyMs: number): void {
    const endMs = core.nowMs + durationMs;
    while (core.nowMs < endMs) {
      const incarnation = core.nowMs;
      const claims = [1, 2, 3, 4, 5].map((port) =>
        aliveOf(`busy${port}`, 3, { port, incarnation }),
      );
      core.receive(claims);
      core.advance(Math.min(everyMs, endMs - core.nowMs));
    }
  }
  const BUSY = {
    pushPullIntervalMs: HOUR_MS,
    gossipIntervalMs: 60_000,
    eagerGossip: true,
    compress: false,
  } as const;

  it("starts 300 to 700 ms after a burst of joins ends", () => {
    for (let seed = 1; seed <= 20; seed += 1) {
      const core = joined(40, { ...BUSY, environment: { random: seededRandom(seed) } });
      busyFor(core, 3_000, 50);
      const lastMs = core.nowMs - 50;
      while (core.dialled().length === 1) core.advance(1);

      expect(core.nowMs - lastMs).toBeGreaterThanOrEqual(300);
      expect(core.nowMs - lastMs).toBeLessThanOrEqual(701);
    }
  });

  it("is postponed during a burst of joins and starts within a second afterwards", () => {
    const core = joined(80, BUSY);
    const pushPulls = (): number => core.dialled().length - 1;

    // The catch-up is due within 1.6 s of the join, but it must wait until at least 300 ms after
    // the last claims, which arrive at 1.85 s.
    busyFor(core, 1_900, 50);
    core.advance(249);
    expect(pushPulls()).toBe(0);
    core.advance(1_000);

    expect(pushPulls()).toBe(1);
    expect(asked(core).message.nodes.map(({ name }) => name)).toEqual(["self"]);
  });

  it("is postponed by at most 30 s", () => {
    const core = joined(80, { ...BUSY, retransmitMultiplier: 1 });

    busyFor(core, 29_500, 250);
    expect(core.dialled().length).toBe(1);
    busyFor(core, 1_000, 250);

    expect(core.dialled().length).toBe(2);
  });

  it("also runs on existing members after a mass join", () => {
    const core = new CoreHarness(BUSY);
    core.dialWith(state(entries(80)));
    core.advance(1_000);

    busyFor(core, 200, 50);
    core.advance(2_500);

    expect(core.dialled().length).toBe(1);
    expect(asked(core).message.nodes.length).toBe(1);
  });

  it("runs on an existing member only in a cluster of more than 32", () => {
    const pushPullCountAmong = (memberCount: number): number => {
      const core = new CoreHarness(BUSY);
      core.dialWith(state(entries(memberCount - 1)));
      core.advance(5_000);
      return core.dialled().length;
    };

    expect([pushPullCountAmong(32), pushPullCountAmong(33)]).toEqual([0, 1]);
  });

  it("runs if the cluster grows past 32 members in the meantime", () => {
    const core = new CoreHarness(BUSY);
    core.dialWith(state(entries(20)));

    core.dialWith(state(entries(11, 20)));
    core.advance(100);
    expect(core.swim.memberCount).toBe(32);
    core.receive(aliveOf("last", 3, { port: 99 }));
    core.advance(5_000);

    expect(core.dialled().length).toBe(1);
  });

  it("runs if a small cluster becomes large just after the join", () => {
    const core = joined(20, { pushPullIntervalMs: HOUR_MS });

    core.dialWith(state(entries(20, 20)));
    core.advance(4_000);

    expect(core.dialled().length).toBe(2);
    expect(asked(core).message.nodes.length).toBe(1);
  });

  it("does not stop the next periodic push/pull from sending the full table", () => {
    const core = joined(40, { pushPullIntervalMs: 40_000, environment: { random: () => 0.5 } });
    for (let count = 0; count < 2; count += 1) {
      core.advance(2_000);
      core.answer(asked(core).streamId, state([]));
    }

    core.advance(20_000);

    expect(core.dialled().length).toBe(4);
    expect(asked(core).message.nodes.length).toBe(41);
  });

  it.each([
    [1_600, 1, 0],
    [1_601, 1, 1],
    [1_601, 2, 1],
  ])(
    "in a small cluster with a %i ms interval and %i join calls adds %i push/pulls",
    (pushPullIntervalMs, joinCount, extraCount) => {
      const environment = { random: () => 0.5 };
      const core = new CoreHarness({ ...BUSY, pushPullIntervalMs, environment });
      for (let count = 0; count < joinCount; count += 1) answerJoin(core, entries(25));

      core.advance(5_000);

      // Besides the joins and the catch-ups, three periodic push/pulls run in these 5 s.
      expect(core.dialled().length).toBe(joinCount + 3 + extraCount);
    },
  );

  it("is not triggered when a push/pull with a suspect finds a new member", () => {
    const core = new CoreHarness({
      pushPullIntervalMs: HOUR_MS,
      environment: { random: () => 0.5 },
    });
    core.dialWith(state(entries(40)));
    core.receive({ kind: "suspect", incarnation: 1, node: "m0", from: "m1" });
    while (core.dialled().length === 0) core.advance(1_000);

    core.answer(asked(core).streamId, state(entries(41)));
    core.advance(5_000);

    expect(core.swim.member("m40")?.state).toBe("alive");
    expect(core.dialled().length).toBe(1);
  });

  it("does not delay periodic push/pulls", () => {
    const core = new CoreHarness({ ...BUSY, pushPullIntervalMs: 1_000, streamTimeoutMs: 100 });
    core.dialWith(state(entries(80)));

    busyFor(core, 10_000, 250);

    // At this cluster size the 1 s interval scales to 3 s, so 10 s covers three push/pulls.
    expect(core.dialled().length).toBeGreaterThanOrEqual(3);
  });
});

describe("join failures", () => {
  it("are reported if the response is not a push/pull", () => {
    const core = new CoreHarness();
    const { outcome, streamId } = startJoin(core);
    core.opened(streamId);

    const payload = new Uint8Array(0);
    core.answer(streamId, { kind: "ack", sequenceNumber: 1, payload });

    expect(outcome()).toMatchObject({
      joinedCount: 0,
      failures: [{ message: "the reply is not a push/pull" }],
    });
    expect(core.reportsOf("push-pull-failed")).toMatchObject([
      { name: "", endpoint: endpoint(2), code: "malformed" },
    ]);
  });

  it("identify the member with incompatible versions", () => {
    const core = new CoreHarness();
    const { outcome, streamId } = startJoin(core);
    core.opened(streamId);
    const versions = Uint8Array.of(6, 9, 6, 0, 0, 0);

    core.answer(streamId, state([entryOf("a", 2, { versions })], { isJoin: true }));

    expect(outcome()).toMatchObject({ joinedCount: 0 });
    expect(core.reportsOf("version-mismatch")).toMatchObject([
      { endpoint: endpoint(2), name: "a", scope: "exchange" },
    ]);
    expect(core.reportsOf("push-pull-failed")).toMatchObject([{ code: "version-mismatch" }]);
  });

  it("include the reason for a delegate's veto", () => {
    const core = new CoreHarness({ delegate: { vetoMerge: () => "not them" } });
    const { outcome, streamId } = startJoin(core);
    core.opened(streamId);

    core.answer(streamId, state([entryOf("a", 2)], { isJoin: true }));

    expect(outcome()).toMatchObject({ failures: [{ message: "not them" }] });
    expect(core.reportsOf("push-pull-failed")).toMatchObject([{ code: "merge-vetoed" }]);
    expect(core.reportsOf("merge-vetoed")).toEqual([
      { kind: "merge-vetoed", endpoint: endpoint(2), reason: "not them" },
    ]);
  });

  it("do not occur under requireNames if the address includes a name", () => {
    const core = new CoreHarness({ requireNames: true });
    const target = { endpoint: endpoint(2), text: "a/10.0.0.2", name: "a" };

    core.call(() => core.swim.join([target], core.nowMs, () => {}));

    expect(core.dialled().length).toBe(1);
    expect(core.reportsOf("push-pull-failed")).toEqual([]);
  });
});

describe("vetoMerge", () => {
  it("receives each member's state and effective port", () => {
    const shown: string[] = [];
    const core = new CoreHarness({
      bindPort: 9_000,
      delegate: {
        vetoMerge: (members) => {
          for (const { endpoint: at, name, state: is } of members) {
            shown.push(`${name} ${is} ${at.port}`);
          }
          return undefined;
        },
      },
    });
    const nodes = [0, 1, 2, 3].map((number) => entryOf(`m${number}`, 2, { state: number }));

    core.dialWith(state([...nodes, entryOf("m4", 2, { port: 0 })], { isJoin: true }));

    expect(shown).toEqual([
      "m0 alive 7946",
      "m1 suspect 7946",
      "m2 dead 7946",
      "m3 left 7946",
      "m4 alive 9000",
    ]);
  });
});

describe("a push/pull state that arrives while another is being merged", () => {
  it("is accepted if the combined record count is within the per-message limit", () => {
    const core = new CoreHarness({ mergeSliceLimit: 2, wireLimits: { pushPullNodes: 6 } });
    const first = core.dialWith(
      state([2, 3, 4, 5, 6].map((number) => entryOf(`m${number}`, number))),
    );
    while (core.written(first.id, "dialler") === undefined) {
      core.call(() => core.swim.handleTimeout(core.nowMs));
    }

    const { reply } = core.dialWith(state([entryOf("d", 9)]));
    core.advance(0);

    expect(reply?.kind).toBe("push-pull");
    expect(core.reportsOf("stream-rejected")).toEqual([]);
    expect(core.swim.memberCount).toBe(7);
  });
});

describe("a push/pull request with user state", () => {
  it.each([
    ["member records gets the full table", [entryOf("a", 2)], ["self", "a"]],
    ["no members gets only our own record", [], ["self"]],
  ])("and %s", (_what, nodes, names) => {
    const core = new CoreHarness();
    core.receive(aliveOf("a", 2));

    const { reply } = core.dialWith(state(nodes, { userState: Uint8Array.of(1) }));

    expect(reply).toMatchObject({ isJoin: false, nodes: names.map((name) => ({ name })) });
  });
});

describe("a rejected push/pull record", () => {
  it("is reported with the sender's endpoint", () => {
    const core = new CoreHarness({ delegate: { vetoAlive: () => "not this one" } });

    core.dialWith(state([entryOf("a", 2)]), endpoint(7));

    expect(core.reportsOf("claim-refused")).toMatchObject([{ name: "a", source: endpoint(7) }]);
  });
});
