/** When regular rounds come, and what they send to dead members. */
import { describe, expect, it } from "vitest";
import type { SwimDelegate } from "@x/swim";
import { seededRandom } from "./support/cluster.ts";
import { aliveOf, CoreHarness } from "./support/core-harness.ts";
import { idleCore, drainRumours, fillTable, namesIn, news } from "./support/gossip-helpers.ts";

const ROUNDS = { gossipIntervalMs: 200, gossipFanout: 3, eagerGossip: false } as const;

/** Whether the core has set a timer within an interval. */
function isAwake(core: CoreHarness): boolean {
  return core.swim.nextDeadlineMs() - core.nowMs <= 200;
}

describe("regular rounds", () => {
  const take = (): Uint8Array[] => [];
  it.each<[string, SwimDelegate, boolean]>([
    ["pause while nothing waits", {}, false],
    [
      "go on for a layer above that cannot say whether it has something",
      { takeBroadcasts: take },
      true,
    ],
    [
      "go on while the layer above has something",
      { takeBroadcasts: take, hasBroadcasts: () => true },
      true,
    ],
    [
      "pause while the layer above has nothing either",
      { takeBroadcasts: take, hasBroadcasts: () => false },
      false,
    ],
  ])("%s", (_what, delegate, goesOn) => {
    const core = idleCore(5, { ...ROUNDS, delegate });

    core.receive(aliveOf("m2", 2, { incarnation: 2 }));
    expect(isAwake(core)).toBe(true);
    drainRumours(core);
    core.advance(1_000);

    expect(isAwake(core)).toBe(goesOn);
  });

  it.each([false, true])("do not exist where nobody is to be told (eager: %s)", (eagerGossip) => {
    const core = new CoreHarness({ ...ROUNDS, eagerGossip, gossipFanout: 0 });
    fillTable(core, 5);

    expect(isAwake(core)).toBe(false);
    core.advance(10_000);

    expect(core.takeSent()).toEqual([]);
    expect(core.swim.broadcastQueueDepth).toBe(6);
  });

  it.each([
    ["begin again for a packet with a new message of the layer above", [0, 1], true],
    ["do not begin for a packet of known messages", [0, 0], false],
  ])("%s", (_what, bytes, begin) => {
    const delegate: SwimDelegate = {
      judgeUserMessage: ([byte]) =>
        byte === 1 ? { kind: "new", countAsSent: () => {} } : { kind: "duplicate" },
    };
    const core = idleCore(5, { ...ROUNDS, delegate, environment: { random: () => 0.5 } });
    expect(isAwake(core)).toBe(false);

    core.receive(bytes.map((byte) => ({ kind: "user", payload: Uint8Array.of(byte) }) as const));
    core.advance(0);

    expect(isAwake(core)).toBe(begin);
  });

  it("keep their rate if the layer above asks for gossip during a round", () => {
    let roundCount = 0;
    const takeBroadcasts = (): Uint8Array[] => {
      roundCount += 1;
      if (roundCount === 1) core.swim.requestGossip(core.nowMs);
      return [];
    };
    const environment = { random: () => 0.5 };
    const core: CoreHarness = new CoreHarness({
      ...ROUNDS,
      delegate: { takeBroadcasts },
      environment,
    });
    fillTable(core, 1);

    core.advance(1_050);

    // At 100 ms, and then from 200 ms on in each interval.
    expect(roundCount).toBe(6);
  });

  it("and answers have all new news if nothing else sends it", () => {
    const core = idleCore(140, ROUNDS);
    news(core, 2, 10);

    core.receive({ kind: "ping", sequenceNumber: 1, node: "self" });

    expect(namesIn(core.takeMessages())).toContain("m3");
  });
});

describe("the dead in a regular round", () => {
  /** A core that knows one living and one dead member. @returns what each hears of the death. */
  function toldOfDeath(seed: number, retransmitMultiplier: number): readonly number[] {
    const random = seededRandom(seed);
    const environment = { random };
    const core = idleCore(2, { ...ROUNDS, retransmitMultiplier, environment });
    core.receive({ kind: "dead", incarnation: 1, node: "m2", from: "m3" });
    core.advance(5_000);
    const sent = core.takeSent();
    return [2, 3].map(
      (number) => sent.filter(({ target }) => target.address === `10.0.0.${number}`).length,
    );
  }

  it("get the same news as a live member, and never instead of one", () => {
    for (let seed = 1; seed <= 20; seed += 1) {
      // One hand-out: the living member has it, whoever was chosen first.
      expect(toldOfDeath(seed, 1)).toEqual([1, 1]);
      // Two: both go to the living one, and the dead one hears the same.
      expect(toldOfDeath(seed, 2)).toEqual([2, 2]);
    }
  });
});
