/** Fast rounds: when they come, and to whom they send. */
import type { DatagramMessage } from "@x/swim/wire";
import { describe, expect, it } from "vitest";
import { endpoint, LoneCore, type LoneCoreSettings } from "../../support/lone-core.ts";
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

  it("news waits a moment for more, and half of its transmissions are left to regular rounds", () => {
    const core = busyCore();

    core.advance(10);
    expect(core.takeSent()).toEqual([]);
    core.advance(100);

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
  const [NEW, KNOWN, REFUSED] = [1, 2, 3];
  const event = (first: number, length = 1) =>
    ({ kind: "user", payload: new Uint8Array(length).fill(first) }) as const;

  /** A core among 15 others. Its layer above judges a message by its first byte. */
  function eventCore(settings: LoneCoreSettings = {}) {
    const waiting: Uint8Array[] = [];
    const core: LoneCore = calmCore(15, {
      ...EAGER,
      delegate: {
        judgeUserMessage(payload) {
          if (payload[0] !== NEW) return { kind: payload[0] === KNOWN ? "duplicate" : "refused" };
          waiting.push(payload);
          return { kind: "new", countAsSent: () => waiting.splice(waiting.indexOf(payload), 1) };
        },
        takeBroadcasts: () => waiting.splice(0, 1),
        hasBroadcasts: () => waiting.length > 0,
        hasFreshBroadcasts: () => waiting.length > 0,
      },
      ...settings,
    });
    const send = (count = 1): void =>
      core.call(() => {
        for (let index = 0; index < count; index += 1) waiting.push(event(NEW).payload);
        core.swim.requestGossip(core.nowMs, false, count);
      });
    return { core, send };
  }
  /** The first bytes of the user messages in each packet that has some, and its receiver. */
  const sentEvents = (core: LoneCore): { to: string; firsts: (number | undefined)[] }[] =>
    core
      .takeSent()
      .map(({ messages, target }) => ({
        to: target.address,
        firsts: messages.flatMap((message) =>
          message.kind === "user" ? [message.payload[0]] : [],
        ),
      }))
      .filter(({ firsts }) => firsts.length > 0);
  const targets = (core: LoneCore): string[] => sentEvents(core).map(({ to }) => to);

  /** For each other member: how many packets we send at once, and how many later, if it sends these messages. */
  function forwardings(messages: readonly DatagramMessage[], settings: LoneCoreSettings = {}) {
    return Array.from({ length: 15 }, (_, index) => {
      const { core } = eventCore(settings);
      const source = endpoint(index + 2);
      core.receive(messages, source);
      const atOnce = targets(core).length;
      core.advance(5);
      return { source, atOnce, later: targets(core).length };
    });
  }
  /** The member that leaves half of the ring to us. */
  const farSender = forwardings([event(NEW)]).find(({ atOnce }) => atOnce === 3)?.source;

  it("of our own go to all our targets in the ring", () => {
    const { core, send } = eventCore();

    send();
    core.advance(0);

    expect(targets(core)).toHaveLength(4);
  });

  it("are passed on in the same moment to those that their sender has left to us, and only once", () => {
    const sent = forwardings([event(NEW)]);

    // Four members have us as a target: 1, 2, 4 and 8 places ahead. What others send is not from the ring.
    const fromRing = sent.filter(({ later }) => later === 0).map(({ atOnce }) => atOnce);
    expect(fromRing.toSorted((a, b) => a - b)).toEqual([0, 1, 2, 3]);
    const fromOthers = sent.filter(({ later }) => later > 0);
    expect(fromOthers).toMatchObject(Array(11).fill({ atOnce: 0, later: 4 }));
  });

  it("on a ping go to all our targets, whoever sends it", () => {
    expect(forwardings([ping, event(NEW)]).map(({ later }) => later)).toEqual(Array(15).fill(4));
  });

  it("are passed on with the known ones of their packet, but without the refused ones", () => {
    const { core } = eventCore();

    core.receive([event(KNOWN), event(REFUSED), event(NEW)], farSender);

    expect(sentEvents(core).map(({ firsts }) => firsts)).toEqual(Array(3).fill([KNOWN, NEW]));
  });

  it("of a packet that is larger than ours are packed anew", () => {
    const { core } = eventCore();

    core.receive([event(NEW, 800), event(NEW, 800)], farSender);
    expect(targets(core)).toEqual([]);
    core.advance(5);

    expect(sentEvents(core).map(({ firsts }) => firsts)).toEqual(Array(8).fill([NEW]));
  });

  it("that we know are passed on only while the collector may be sending ours", () => {
    const { core, send } = eventCore();
    const forwardedCount = (first: number): number => {
      core.takeSent();
      core.receive(event(first), farSender);
      return targets(core).length;
    };

    expect(forwardedCount(KNOWN)).toBe(0);
    send(50);
    core.advance(300);
    expect([forwardedCount(KNOWN), forwardedCount(REFUSED)]).toEqual([3, 0]);
    core.advance(5_000);
    expect(forwardedCount(KNOWN)).toBe(0);
  });

  it("are not passed on above the rate limit", () => {
    const sent = forwardings([event(NEW)], { eagerGossipPerSecond: 2 });

    expect(Math.max(...sent.map(({ atOnce }) => atOnce))).toBe(2);
  });

  it("of a first burst go along the ring, and those after it only to the collector", () => {
    const { core, send } = eventCore();
    const receivers = Array.from({ length: 3 }, () => {
      send(50);
      core.advance(100);
      return targets(core);
    });

    expect(receivers.map(({ length }) => length)).toEqual([200, 50, 50]);
    expect(new Set(receivers.slice(1).flat()).size).toBe(1);
  });

  it("of a layer that gives no verdicts go to all our targets", () => {
    const waiting: Uint8Array[] = [];
    const core: LoneCore = calmCore(15, {
      ...EAGER,
      delegate: {
        handleUserMessage(payload, nowMs) {
          waiting.push(payload);
          core.swim.requestGossip(nowMs);
        },
        takeBroadcasts: () => waiting.splice(0),
        hasFreshBroadcasts: () => waiting.length > 0,
      },
    });

    core.receive(event(NEW), farSender);
    core.advance(5);

    expect(targets(core)).toHaveLength(4);
  });
});
