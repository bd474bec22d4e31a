/** Fast rounds: when they come, and to whom they send. */
import type { Endpoint } from "@x/swim";
import type { DatagramMessage } from "@x/swim/wire";
import { describe, expect, it } from "vitest";
import {
  aliveOf,
  endpoint,
  CoreHarness,
  type CoreHarnessSettings,
} from "../../support/core-harness.ts";
import {
  idleCore,
  drainRumours,
  EAGER,
  news,
  transmitCounts,
} from "../../support/gossip-helpers.ts";

const ping = { kind: "ping", sequenceNumber: 1, node: "self" } as const;

describe("a fast round", () => {
  it("is not repeated while there are no other members", () => {
    const core = new CoreHarness(EAGER);

    core.advance(10);

    expect(core.swim.nextDeadlineMs() - core.nowMs).toBeGreaterThan(1_000);
    expect(core.swim.broadcastQueueDepth).toBe(1);
  });

  it("also sends older news that has transmissions left", () => {
    const core = idleCore(110, EAGER);
    news(core, 2, 1);
    core.advance(0);
    core.takeSent();

    news(core, 3, 1);
    core.advance(5);

    // Ring steps of 111 members. The first news has five of twelve transmissions left.
    const told = transmitCounts(core);
    expect([told.get("m3"), told.get("m2")]).toEqual([7, 7]);
    expect(core.swim.broadcastQueueDepth).toBe(1);
  });

  it("has all new news, in several packets if need be", () => {
    const core = idleCore(20, EAGER);
    // Two of these fill a packet.
    news(core, 2, 10, new Uint8Array(500));

    core.advance(0);

    expect(transmitCounts(core).size).toBe(10);
  });

  it("leaves news to regular rounds above the rate limit", () => {
    const core = idleCore(20, { ...EAGER, eagerGossipPerSecond: 5, gossipIntervalMs: 200 });
    news(core, 2, 1);
    core.advance(0);
    core.takeSent();

    news(core, 3, 1);
    core.advance(5);
    expect(core.takeSent()).toEqual([]);
    core.advance(200);

    expect(transmitCounts(core).get("m3")).toBe(3);
  });

  it("reaches dead members as often as regular rounds would, and only for a while", () => {
    const core = idleCore(7, EAGER);
    core.receive(["m2", "m3"].map((node) => ({ kind: "dead", incarnation: 9, node, from: "m7" })));
    core.receive({ kind: "dead", incarnation: 9, node: "m4", from: "m4" });
    drainRumours(core);
    const receivers = (): string[] =>
      Array.from({ length: 20 }, () => {
        news(core, 5, 1);
        core.advance(1_000);
        return core.takeSent().map(({ target }) => target.address);
      }).flat();
    const gone = (addresses: string[]): string[] => addresses.filter((one) => /\.[234]$/.test(one));

    // Three targets among five live members, and two dead ones: 1.2 of these in each round.
    const early = gone(receivers());
    expect(new Set(early)).toEqual(new Set(["10.0.0.2", "10.0.0.3"]));
    expect(early.length).toBeGreaterThan(20);
    expect(early.length).toBeLessThan(32);
    core.advance(20_000);
    expect(gone(receivers())).toEqual([]);
  });

  it("sends its news itself: answers to pings have it only afterwards", () => {
    const core = idleCore(20, EAGER);
    news(core, 2, 1);

    core.receive(ping);
    expect(transmitCounts(core).size).toBe(0);
    core.advance(0);
    core.takeSent();
    core.receive(ping);

    expect(transmitCounts(core).get("m2")).toBe(1);
  });
});

describe("during trouble", () => {
  /** @returns whether the claim was sent before the next regular round. */
  function isSentAtOnce(core: CoreHarness, kind: "suspect" | "dead", node: string): boolean {
    core.takeSent();
    core.receive({ kind, incarnation: 100, node, from: "m7" });
    core.advance(100);
    return core.takeSent().length > 0;
  }
  const suspectFive = (core: CoreHarness): boolean[] =>
    ["m2", "m3", "m4", "m5", "m8"].map((node) => isSentAtOnce(core, "suspect", node));

  it("further suspicions wait for regular rounds, but the first failure does not", () => {
    const core = idleCore(20, EAGER);

    expect(suspectFive(core)).toEqual([true, true, true, true, false]);
    expect(isSentAtOnce(core, "dead", "m6")).toBe(true);
  });

  it("a suspicion that waits for a round goes with the next ack", () => {
    const core = idleCore(20, EAGER);
    suspectFive(core);

    core.receive(ping);

    expect(core.takeMessages()).toContainEqual(
      expect.objectContaining({ kind: "suspect", node: "m8" }),
    );
  });

  it("every second regular round is left out, but none while our own refutation waits", () => {
    const roundsIn = (isAccused: boolean): number => {
      const delegate = { takeBroadcasts: () => [Uint8Array.of(1)] };
      const core = idleCore(20, {
        ...EAGER,
        gossipIntervalMs: 200,
        delegate,
      });
      const nodes = ["m2", "m3", "m4", "m5", "m8", "m9", ...(isAccused ? ["self"] : [])];
      core.receive(nodes.map((node) => ({ kind: "suspect", incarnation: 100, node, from: "m7" })));
      core.advance(isAccused ? 0 : 400);
      core.takeSent();
      core.advance(400);
      return core.takeSent().length / 3;
    };

    expect([roundsIn(false), roundsIn(true)]).toEqual([1, 2]);
  });

  it("nothing waits in a small cluster, where regular rounds miss members too often", () => {
    expect(suspectFive(idleCore(7, EAGER))).toEqual([true, true, true, true, true]);
  });
});

describe("while many members come or leave", () => {
  function busyCore(): CoreHarness {
    const core = idleCore(20, EAGER);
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

    expect(transmitCounts(core).get("m12")).toBe(4);
  });

  it("all news of one pause shares one round", () => {
    const core = busyCore();
    news(core, 13, 1);

    core.advance(110);

    const receivers = core.takeSent().map(({ target }) => target.address);
    expect(receivers).not.toEqual([]);
    expect(new Set(receivers).size).toBe(receivers.length);
  });

  it.each([
    { memberCount: 40, changeCount: 10, exchangeCount: 1 },
    { memberCount: 40, changeCount: 1, exchangeCount: 0 },
    { memberCount: 20, changeCount: 10, exchangeCount: 0 },
  ])(
    "a large cluster catches up after a mass join: %j",
    ({ changeCount, exchangeCount, memberCount }) => {
      const core = idleCore(memberCount, { ...EAGER, pushPullIntervalMs: 36_000_000 });
      core.receive(aliveOf("m2", 2, { incarnation: 5 }));
      core.advance(30_000);
      const before = core.reportsOf("push-pull-started").length;

      for (let at = 0; at < changeCount; at += 1) core.receive(aliveOf(`new-${at}`, 100 + at));
      core.advance(5_000);

      expect(core.reportsOf("push-pull-started").length - before).toBe(exchangeCount);
    },
  );

  it("a claim about ourselves does not wait, and takes the other news along", () => {
    const core = busyCore();
    const meta = Uint8Array.of(1);
    core.call(() => core.swim.updateMeta(meta, { timeoutMs: 0 }, core.nowMs, () => {}));

    core.advance(5);

    const told = transmitCounts(core);
    expect([told.get("self"), told.get("m12")]).toEqual([4, 4]);
  });
});

describe("events", () => {
  const [NEW, KNOWN, REFUSED] = [1, 2, 3];
  const event = (first: number, length = 1) =>
    ({ kind: "user", payload: new Uint8Array(length).fill(first) }) as const;

  /** A core among 15 others. Its layer above judges a message by its first byte. */
  function eventCore(settings: CoreHarnessSettings = {}) {
    const waiting: Uint8Array[] = [];
    const core: CoreHarness = idleCore(15, {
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
  const sentEvents = (core: CoreHarness): { to: string; firsts: (number | undefined)[] }[] =>
    core
      .takeSent()
      .map(({ messages, target }) => ({
        to: target.address,
        firsts: messages.flatMap((message) =>
          message.kind === "user" ? [message.payload[0]] : [],
        ),
      }))
      .filter(({ firsts }) => firsts.length > 0);
  const targets = (core: CoreHarness): string[] => sentEvents(core).map(({ to }) => to);

  /** For each other member: how many packets we send at once, and how many later, if it sends these messages. */
  function forwardings(messages: readonly DatagramMessage[], settings: CoreHarnessSettings = {}) {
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
  const farSender = (): Endpoint | undefined =>
    forwardings([event(NEW)]).find(({ atOnce }) => atOnce === 3)?.source;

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

    core.receive([event(KNOWN), event(REFUSED), event(NEW)], farSender());

    expect(sentEvents(core).map(({ firsts }) => firsts)).toEqual(Array(3).fill([KNOWN, NEW]));
  });

  it("of a packet that is larger than ours are packed anew", () => {
    const { core } = eventCore();

    core.receive([event(NEW, 800), event(NEW, 800)], farSender());
    expect(targets(core)).toEqual([]);
    core.advance(5);

    expect(sentEvents(core).map(({ firsts }) => firsts)).toEqual(Array(8).fill([NEW]));
  });

  it("that we know are passed on only while the collector may be sending ours", () => {
    const { core, send } = eventCore();
    const source = farSender();
    const forwardedCount = (first: number): number => {
      core.takeSent();
      core.receive(event(first), source);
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

  /** A core that has sent a burst of ten events, and knows that the members from this number on are plain. */
  function afterMixedBurst(firstPlain: number) {
    const { core, send } = eventCore({ eagerGossipPerSecond: 120 });
    for (let number = firstPlain; number < 17; number += 1) {
      core.receive({ ...ping, sourceNode: `m${number}` }, endpoint(number));
    }
    send(10);
    core.advance(0);
    const sent = targets(core).map((address) => Number(address.split(".").at(-1)));
    const countsOf = (numbers: readonly number[]): Set<number> =>
      new Set(numbers.map((number) => sent.filter((other) => other === number).length));
    return {
      core,
      send,
      targetCount: new Set(sent).size,
      plainCounts: countsOf(sent.filter((number) => number >= firstPlain)),
      otherCounts: countsOf(sent.filter((number) => number < firstPlain)),
    };
  }

  it("go to plain members only within half of the rate limit, and to the others all the same", () => {
    const { otherCounts, plainCounts, targetCount } = afterMixedBurst(7);

    expect(plainCounts).toEqual(new Set([Math.floor(60 / targetCount)]));
    expect(Math.max(...plainCounts)).toBeLessThan(10);
    expect(otherCounts).toEqual(new Set([10]));
  });

  it("are left to pings and rounds above half of the rate limit, if all targets are plain", () => {
    const { core, plainCounts, send } = afterMixedBurst(2);
    expect(plainCounts).toEqual(new Set([4]));
    send();

    for (let count = 0; count < 10; count += 1) core.receive(ping);

    expect(targets(core)).toHaveLength(11 - 4);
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

  it("wait a moment for more before they go to the collector, unless they fill several packets", () => {
    const { core, send } = eventCore();
    const sentWithin = (count: number, durationMs: number): number => {
      send(count);
      core.advance(durationMs);
      return targets(core).length;
    };
    sentWithin(60, 0);
    sentWithin(1, 60);

    expect(sentWithin(1, 0)).toBe(1);
    expect(sentWithin(1, 10)).toBe(0);
    expect(sentWithin(1, 50)).toBe(2);
    sentWithin(1, 60);
    sentWithin(1, 0);
    expect(sentWithin(100, 5)).toBeGreaterThan(0);
  });

  it("that did not come along the ring go to the collector while there are many", () => {
    const { core } = eventCore();

    core.receive([ping, ...Array.from({ length: 20 }, () => event(NEW))]);
    core.advance(100);

    expect(new Set(targets(core)).size).toBe(1);
  });

  it("are gathered if we are the collector, and then go to everybody together", () => {
    const { core } = eventCore();
    // A member with the plain policy is no collector, and we serve its part of the ring too.
    for (let number = 2; number < 17; number += 1) {
      core.receive({ ...ping, sourceNode: `m${number}` }, endpoint(number));
    }
    core.receive(Array.from({ length: 12 }, () => event(NEW)));
    core.advance(0);
    core.takeSent();

    core.receive(event(NEW));
    core.advance(30);
    expect(targets(core)).toEqual([]);
    core.advance(170);

    expect(new Set(targets(core)).size).toBe(15);
  });

  it("are not gathered while there are few, even if we are the collector", () => {
    const { core, send } = eventCore();
    for (let number = 2; number < 17; number += 1) {
      core.receive({ ...ping, sourceNode: `m${number}` }, endpoint(number));
    }
    send();
    core.advance(0);
    core.takeSent();

    send();
    core.advance(10);

    expect(new Set(targets(core)).size).toBe(15);
  });

  it.each([
    ["alone", 1, [KNOWN]],
    ["with older ones while there are many", 20, [NEW]],
  ])("leave %s, if the layer above can tell them apart", (_what, count, firsts) => {
    const delegate = {
      takeFreshBroadcasts: () => [Uint8Array.of(KNOWN)],
      takeBroadcasts: () => [Uint8Array.of(NEW)],
    };
    const core = idleCore(15, { ...EAGER, delegate });

    core.call(() => core.swim.requestGossip(core.nowMs, false, count));
    core.advance(0);

    expect(sentEvents(core)[0]?.firsts).toEqual(firsts);
  });

  it("in a steady stream replace the regular rounds, but not while news about members waits", () => {
    const sentInStream = (isOwn: boolean, alsoNews: boolean): number => {
      const delegate = {
        judgeUserMessage: () => ({ kind: "new", countAsSent() {} }) as const,
        takeBroadcasts: () => [Uint8Array.of(NEW)],
      };
      const core = idleCore(15, { ...EAGER, gossipIntervalMs: 200, delegate });
      const source = isOwn ? undefined : farSender();
      for (let step = 0; step < 20; step += 1) {
        if (step === 10) core.takeSent();
        if (step === 10 && alsoNews) news(core, 2, 1);
        if (isOwn) core.call(() => core.swim.requestGossip(core.nowMs));
        else core.receive(event(NEW), source);
        core.advance(100);
      }
      return targets(core).length;
    };

    expect([sentInStream(true, false), sentInStream(false, false)]).toEqual([40, 30]);
    expect(sentInStream(false, true)).toBeGreaterThan(34);
  });

  it("and new metadata go to our part of the ring; other news about members to all our targets", () => {
    const source = farSender();
    const receiverCount = (...messages: DatagramMessage[]): number => {
      const core = idleCore(15, EAGER);
      core.receive(messages, source);
      core.advance(100);
      return new Set(core.takeSent().map(({ target }) => target.address)).size;
    };
    const update = (number: number): DatagramMessage =>
      aliveOf(`m${number}`, number, { incarnation: 9, meta: Uint8Array.of(1) });

    expect(receiverCount(update(2))).toBe(3);
    expect(receiverCount(...[2, 3, 4, 5, 6, 7, 8, 9].map(update))).toBe(4);
    expect(receiverCount(aliveOf("m2", 2, { incarnation: 9 }))).toBe(4);
  });

  it.each([
    ["count as sent if they were passed on", 1_000, 0],
    ["are left to pings and rounds if the rate did not allow that", 2, 1],
  ])("%s", (_what, eagerGossipPerSecond, laterCount) => {
    const { core } = eventCore({ eagerGossipPerSecond });
    core.receive(event(NEW), farSender());
    core.advance(5);
    core.takeSent();

    core.receive(ping);

    expect(targets(core)).toHaveLength(laterCount);
  });

  it("that can wait go with the next ack", () => {
    const delegate = { takeBroadcasts: () => [Uint8Array.of(NEW)], hasFreshBroadcasts: () => true };
    const core = idleCore(15, { ...EAGER, delegate });
    core.call(() => core.swim.requestGossip(core.nowMs, true));

    core.receive(ping);

    expect(targets(core)).toHaveLength(1);
  });

  it("from another port of a member's machine have not come along the ring", () => {
    const { core } = eventCore();

    core.receive(event(NEW), { ...endpoint(2), ...farSender(), port: 1 });

    expect(targets(core)).toEqual([]);
  });

  it("get one more target when the cluster has outgrown the ring's longest step", () => {
    const { core, send } = eventCore();
    core.receive(aliveOf("m17", 17));
    core.advance(100);

    send();
    core.advance(5);

    expect(targets(core)).toHaveLength(5);
  });

  it("do not crowd out news about members, nor give it more targets", () => {
    const delegate = { takeFreshBroadcasts: () => [Uint8Array.of(NEW)] };
    const core = idleCore(15, { ...EAGER, delegate });
    for (let number = 2; number < 17; number += 1) {
      core.receive({ ...ping, sourceNode: `m${number}` }, endpoint(number));
    }

    news(core, 2, 1);
    core.advance(0);

    // Sixteen members send everything eight times.
    expect(transmitCounts(core).get("m2")).toBe(8);
  });

  it("of a layer that gives no verdicts go to all our targets", () => {
    const waiting: Uint8Array[] = [];
    const core: CoreHarness = idleCore(15, {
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

    core.receive(event(NEW), farSender());
    core.advance(5);

    expect(targets(core)).toHaveLength(4);
  });
});
