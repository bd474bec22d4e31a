/** Fast rounds: when they come, and to whom they send. */
import { describe, expect, it } from "vitest";
import { endpoint, LoneCore } from "../../support/lone-core.ts";
import { calmCore, EAGER, news, toldCounts } from "../../support/rumours.ts";

const ping = { kind: "ping", sequenceNumber: 1, node: "self" } as const;

describe("a fast round", () => {
  it("is not repeated while there are no other members", () => {
    const core = new LoneCore(EAGER);

    core.advance(10);

    expect(core.swim.nextDeadlineMs() - core.nowMs).toBeGreaterThan(1_000);
    expect(core.swim.broadcastQueueDepth).toBe(1);
  });

  it("also sends older news that has transmissions left", () => {
    const core = calmCore(110, EAGER);
    news(core, 2, 1);
    core.advance(0);
    core.takeSent();

    news(core, 3, 1);
    core.advance(5);

    // Ring steps of 111 members. The first news has five of twelve transmissions left.
    const told = toldCounts(core);
    expect([told.get("m3"), told.get("m2")]).toEqual([7, 7]);
    expect(core.swim.broadcastQueueDepth).toBe(1);
  });

  it("has all new news, in several packets if need be", () => {
    const core = calmCore(20, EAGER);
    // Two of these fill a packet.
    news(core, 2, 10, new Uint8Array(500));

    core.advance(0);

    expect(toldCounts(core).size).toBe(10);
  });

  it("leaves news to regular rounds above the rate limit", () => {
    const core = calmCore(20, { ...EAGER, eagerGossipPerSecond: 5, gossipIntervalMs: 200 });
    news(core, 2, 1);
    core.advance(0);
    core.takeSent();

    news(core, 3, 1);
    core.advance(5);
    expect(core.takeSent()).toEqual([]);
    core.advance(200);

    expect(toldCounts(core).get("m3")).toBe(3);
  });

  it("sends its news itself: answers to pings have it only afterwards", () => {
    const core = calmCore(20, EAGER);
    news(core, 2, 1);

    core.receive(ping);
    expect(toldCounts(core).size).toBe(0);
    core.advance(0);
    core.takeSent();
    core.receive(ping);

    expect(toldCounts(core).get("m2")).toBe(1);
  });
});

describe("during trouble", () => {
  /** @returns whether the claim was sent before the next regular round. */
  function isSentAtOnce(core: LoneCore, kind: "suspect" | "dead", node: string): boolean {
    core.takeSent();
    core.receive({ kind, incarnation: 100, node, from: "m7" });
    core.advance(100);
    return core.takeSent().length > 0;
  }
  const suspectFive = (core: LoneCore): boolean[] =>
    ["m2", "m3", "m4", "m5", "m8"].map((node) => isSentAtOnce(core, "suspect", node));

  it("further suspicions wait for regular rounds, but the first failure does not", () => {
    const core = calmCore(20, EAGER);

    expect(suspectFive(core)).toEqual([true, true, true, true, false]);
    expect(isSentAtOnce(core, "dead", "m6")).toBe(true);
  });

  it("nothing waits in a small cluster, where regular rounds miss members too often", () => {
    expect(suspectFive(calmCore(7, EAGER))).toEqual([true, true, true, true, true]);
  });
});

describe("while many members come or leave", () => {
  function busyCore(): LoneCore {
    const core = calmCore(20, EAGER);
    news(core, 2, 10);
    core.advance(0);
    core.takeSent();
    news(core, 12, 1);
    return core;
  }

  it("eleven pieces of news wait 22 ms for more, and half of its transmissions are left to regular rounds", () => {
    const core = busyCore();

    core.advance(21);
    expect(core.takeSent()).toEqual([]);
    core.advance(1.1);

    expect(toldCounts(core).get("m12")).toBe(4);
  });

  it("a claim about ourselves does not wait, and takes the other news along", () => {
    const core = busyCore();
    const meta = Uint8Array.of(1);
    core.call(() => core.swim.updateMeta(meta, { timeoutMs: 0 }, core.nowMs, () => {}));

    core.advance(5);

    const told = toldCounts(core);
    expect([told.get("self"), told.get("m12")]).toEqual([4, 4]);
  });
});

describe("events", () => {
  const event = { kind: "user", payload: Uint8Array.of(7) } as const;

  /** A core among 15 others. Its layer above has so many new events whenever one arrives. */
  function eventCore(eventCount = 1): { readonly core: LoneCore; readonly send: () => void } {
    const waiting: Uint8Array[] = [];
    const queue = (payload: Uint8Array, nowMs: number): void => {
      waiting.push(payload);
      core.swim.requestGossip(nowMs, false, eventCount);
    };
    const core: LoneCore = calmCore(15, {
      ...EAGER,
      delegate: {
        handleUserMessage: queue,
        takeBroadcasts: () => waiting.splice(0),
        hasBroadcasts: () => waiting.length > 0,
        hasFreshBroadcasts: () => waiting.length > 0,
      },
    });
    return { core, send: () => core.call(() => queue(event.payload, core.nowMs)) };
  }
  const targets = (core: LoneCore): string[] =>
    core
      .takeSent()
      .filter(({ messages }) => messages.some(({ kind }) => kind === "user"))
      .map(({ target }) => target.address);

  it("of our own go to all our targets in the ring", () => {
    const { core, send } = eventCore();

    send();
    core.advance(0);

    expect(targets(core)).toHaveLength(4);
  });

  it("are passed on in the same moment to those that their sender has left to us", () => {
    const sent = Array.from({ length: 15 }, (_, index) => {
      const { core } = eventCore();
      core.receive(event, endpoint(index + 2));
      const atOnce = targets(core).length;
      core.advance(5);
      return { atOnce, later: targets(core).length };
    });

    // Four members have us as a target: 1, 2, 4 and 8 places ahead. What others send is not from the ring.
    const fromRing = sent.filter(({ later }) => later === 0).map(({ atOnce }) => atOnce);
    expect(fromRing.toSorted()).toEqual([0, 1, 2, 3]);
    const fromOthers = sent.filter(({ later }) => later > 0);
    expect(fromOthers).toEqual(Array(11).fill({ atOnce: 0, later: 4 }));
  });

  it("go only to the collector while there are many", () => {
    const { core, send } = eventCore(50);
    const collectors = Array.from({ length: 3 }, () => {
      send();
      core.advance(100);
      return targets(core);
    });

    expect(collectors[0]).toHaveLength(1);
    expect(new Set(collectors.flat()).size).toBe(1);
  });
});
