import { describe, expect, it } from "vitest";
import { MessageType } from "../../src/wire/index.ts";
import { aliveOf, endpoint, CoreHarness } from "../harness/core-harness.ts";
import { drainBroadcasts, fillTable } from "../harness/gossip-helpers.ts";

const GOSSIP = { gossipIntervalMs: 200, gossipFanout: 3, eagerGossip: false } as const;

describe("gossip (behaviour specification §7)", () => {
  it("sends to gossipFanout distinct peers per round, starting in the first interval", () => {
    const core = new CoreHarness(GOSSIP);
    fillTable(core, 10);
    core.takeSent();

    core.advance(200);

    const targets = core.takeSent().map(({ target }) => target.address);
    expect(targets.length).toBe(3);
    expect(new Set(targets).size).toBe(3);
    expect(targets).not.toContain("10.0.0.1");
  });

  it("compresses a gossip packet, but not an ack with the same broadcasts", () => {
    const core = new CoreHarness(GOSSIP);
    fillTable(core, 10);
    core.takeSent();

    core.receive({ kind: "ping", sequenceNumber: 1, node: "self" });
    core.advance(200);

    const [ack, round] = core.takeSent();
    expect(ack?.messages).toHaveLength(12);
    expect(ack?.bytes[0]).toBe(MessageType.compound);
    // The message type follows the five-byte checksum header.
    expect(round?.bytes[5]).toBe(MessageType.compress);
  });

  it("ends after the retransmit limit", () => {
    const core = new CoreHarness(GOSSIP);
    fillTable(core, 5);

    core.advance(30_000);
    core.takeSent();
    core.advance(10_000);

    expect(core.swim.broadcastQueueDepth).toBe(0);
    expect(core.takeSent()).toEqual([]);
  });

  it("retransmits a broadcast the same number of times even if duplicates arrive", () => {
    const count = (hasDuplicates: boolean): number => {
      const core = new CoreHarness(GOSSIP);
      fillTable(core, 100);
      drainBroadcasts(core);
      core.receive(aliveOf("m5", 5, { incarnation: 2 }));
      for (let round = 0; round < 20; round += 1) {
        core.advance(200);
        if (hasDuplicates) core.receive(aliveOf("m5", 5, { incarnation: 2 }));
      }
      return core.takeMessages().filter((message) => message.kind === "alive").length;
    };

    // With 101 members, the retransmit limit is multiplier · ⌈log10(members + 1)⌉ = 4 · 3 = 12.
    expect(count(false)).toBe(12);
    expect(count(true)).toBe(12);
  });

  it("keeps broadcasts queued while there are no peers", () => {
    const core = new CoreHarness(GOSSIP);

    core.advance(10_000);

    expect(core.swim.broadcastQueueDepth).toBe(1);
  });

  it("reaches dead members only within gossipToTheDeadMs, and never reaches members that left", () => {
    const core = new CoreHarness({ ...GOSSIP, gossipToTheDeadMs: 1_000 });
    core.receive([aliveOf("dead", 2), aliveOf("left", 3)]);
    core.receive({ kind: "dead", incarnation: 1, node: "dead", from: "x" });
    core.receive({ kind: "dead", incarnation: 1, node: "left", from: "left" });
    core.takeSent();

    core.advance(900);
    const targets = new Set(core.takeSent().map(({ target }) => target.address));
    core.call(() => core.swim.updateMeta(Uint8Array.of(1), { timeoutMs: 1 }, core.nowMs, () => {}));
    core.advance(101);
    core.takeSent();
    core.advance(5_000);

    expect([...targets]).toEqual(["10.0.0.2"]);
    expect(core.takeSent()).toEqual([]);
  });

  it("does not count packets to dead members towards the retransmit limit", () => {
    const core = new CoreHarness({ ...GOSSIP, retransmitMultiplier: 1 });
    core.receive([aliveOf("a", 2), aliveOf("b", 3)]);
    core.advance(5_000);
    core.takeSent();

    core.receive({ kind: "dead", incarnation: 1, node: "b", from: "a" });
    core.advance(5_000);

    const targets = core.takeSent().map(({ target }) => target.address);
    expect(targets).toContain("10.0.0.2");
  });

  it("fills packets up to the budget and never beyond", () => {
    const core = new CoreHarness({ ...GOSSIP, datagramBytes: 1_400, compress: false });
    fillTable(core, 60);
    core.takeSent();

    core.advance(200);

    const sizes = core.takeSent().map(({ bytes }) => bytes.length);
    expect(Math.max(...sizes)).toBeLessThanOrEqual(1_400);
    expect(Math.min(...sizes)).toBeGreaterThan(1_200);
  });

  it("adds a checksum for members that check it", () => {
    const old = Uint8Array.of(1, 4, 2, 0, 0, 0);
    const core = new CoreHarness({ ...GOSSIP, compress: false });
    core.receive([aliveOf("new", 2), aliveOf("old", 3, { versions: old })]);
    core.takeSent();

    core.advance(200);

    const firstBytes = core.takeSent().map(({ bytes, target }) => [target.address, bytes[0]]);
    expect(Object.fromEntries(firstBytes)).toMatchObject({ "10.0.0.2": 12, "10.0.0.3": 7 });
  });
});

describe("piggybacking", () => {
  it("appends broadcasts after the ack", () => {
    const core = new CoreHarness();

    core.receive({ kind: "ping", sequenceNumber: 77, node: "self" });

    expect(core.takeMessages()).toMatchObject([
      { kind: "ack", sequenceNumber: 77 },
      { kind: "alive", node: "self" },
    ]);
  });

  it("puts claims about the local member before other broadcasts", () => {
    const core = new CoreHarness();
    fillTable(core, 60);
    core.receive({ kind: "suspect", incarnation: 1, node: "self", from: "m2" });
    core.takeSent();

    core.receive({ kind: "ping", sequenceNumber: 1, node: "self" });

    expect(core.takeMessages()[1]).toMatchObject({ kind: "alive", node: "self", incarnation: 2 });
  });

  it("splits more than 255 messages into several compound packets", () => {
    const delegate = {
      takeBroadcasts: () => Array.from({ length: 600 }, () => new Uint8Array(0)),
    };
    const core = new CoreHarness({ delegate, datagramBytes: 8_000 });

    core.receive({ kind: "ping", sequenceNumber: 1, node: "self" });

    const packets = core.takeSent();
    expect(packets.map(({ messages }) => messages.length)).toEqual([255, 255, 92]);
    expect(packets[0]?.messages[0]).toMatchObject({ kind: "ack" });
  });
});

describe("delegate broadcasts", () => {
  it("have a share of each packet during churn (behaviour specification §19.16)", () => {
    let callCount = 0;
    const delegate = {
      takeBroadcasts: (overheadBytes: number, limitBytes: number) => {
        callCount += 1;
        return limitBytes >= 100 + overheadBytes ? [new Uint8Array(100).fill(callCount)] : [];
      },
    };
    const core = new CoreHarness({ delegate, compress: false });
    fillTable(core, 100);
    core.takeSent();

    const withUserData = Array.from({ length: 8 }, () => {
      core.receive({ kind: "ping", sequenceNumber: 1, node: "self" });
      return core.takeMessages().some(({ kind }) => kind === "user");
    });

    expect(withUserData).not.toContain(false);
  });

  it("yield their share if a membership update needs the space", () => {
    const delegate = {
      takeBroadcasts: (overheadBytes: number, limitBytes: number) =>
        limitBytes >= 100 + overheadBytes ? [new Uint8Array(100)] : [],
    };
    const core = new CoreHarness({ delegate, userBroadcastShare: 0.5, compress: false });
    const large = aliveOf("x".repeat(255), 2, { meta: new Uint8Array(512).fill(1) });
    core.receive(large);
    core.takeSent();

    core.receive({ kind: "ping", sequenceNumber: 1, node: "self" });

    expect(core.takeMessages()).toContainEqual(large);
  });

  /** Returns the messages of 20 acks, with backlogs of large updates and delegate broadcasts. */
  function contendedMessages(userBroadcastShare: number, ...sizes: readonly number[]) {
    const takeBroadcasts = (overheadBytes: number, limitBytes: number): Uint8Array[] => {
      const bytes = sizes.find((size) => size + overheadBytes <= limitBytes);
      return bytes === undefined ? [] : [new Uint8Array(bytes)];
    };
    const core = new CoreHarness({ delegate: { takeBroadcasts }, userBroadcastShare });
    drainBroadcasts(core);
    for (let number = 2; number < 30; number += 1)
      core.receive(aliveOf(`${number}`.padEnd(255, "x"), number, { meta: new Uint8Array(512) }));
    for (let count = 0; count < 24; count += 1) {
      // The first acks pay off the space that the delegate used before the backlog.
      if (count === 4) core.takeSent();
      core.receive({ kind: "ping", sequenceNumber: 1, node: "self" });
    }
    return core.takeMessages();
  }

  it.each([
    [0, 1_000],
    [0.25, 1_000],
    [0.5, 600],
  ])("get a share of %d if their %i bytes never fit beside an update", (share, payloadBytes) => {
    const kinds = contendedMessages(share, payloadBytes).map(({ kind }) => kind);

    expect(kinds.filter((kind) => kind === "user")).toHaveLength(20 * share);
    expect(kinds.filter((kind) => kind === "alive")).toHaveLength(20 * (1 - share));
  });

  it("get their share although smaller ones fill the space beside each update", () => {
    const large = contendedMessages(0.25, 1_000, 400).filter(
      (message) => message.kind === "user" && message.payload.length === 1_000,
    );

    expect(large).toHaveLength(5);
  });

  it("go before a backlog of membership updates in the final round", () => {
    const queued: Uint8Array[] = [];
    const delegate = {
      takeBroadcasts: (_overheadBytes: number, limitBytes: number) =>
        limitBytes > 1_100 ? queued.splice(0, 1) : [],
      hasFreshBroadcasts: () => queued.length > 0,
    };
    const core = new CoreHarness({ delegate });
    fillTable(core, 200);
    queued.push(...Array.from({ length: 12 }, () => new Uint8Array(1_000)));

    core.call(() => core.swim.sendFinalRound());

    expect(queued).toHaveLength(0);
  });

  it("leave their unused share to membership updates", () => {
    const core = new CoreHarness({
      delegate: { takeBroadcasts: () => [] },
      compress: false,
      eagerGossip: false,
    });
    fillTable(core, 100);
    core.takeSent();

    const sizes = Array.from({ length: 4 }, () => {
      core.receive({ kind: "ping", sequenceNumber: 1, node: "self" });
      return core.takeSent()[0]?.bytes.length ?? 0;
    });

    expect(sizes.filter((size) => size > 1_250).length).toBe(4);
  });

  it("are dropped and reported if they exceed the offered space", () => {
    const delegate = { takeBroadcasts: () => [new Uint8Array(10), new Uint8Array(3_000)] };
    const core = new CoreHarness({ delegate });

    core.receive({ kind: "ping", sequenceNumber: 1, node: "self" });

    expect(core.takeMessages().filter(({ kind }) => kind === "user").length).toBe(1);
    expect(core.reportsOf("broadcast-too-large")).toMatchObject([{ bytes: 3_000 }]);
  });
});

describe("the broadcast queue", () => {
  it("enforces its limit and reports overflows", () => {
    const core = new CoreHarness({ broadcastQueueLimit: 16 });

    fillTable(core, 30);

    expect(core.swim.broadcastQueueDepth).toBe(17);
    expect(core.reportsOf("broadcast-queue-full").length).toBe(14);
  });
});

describe("eager gossip", () => {
  const EAGER = { ...GOSSIP, eagerGossip: true } as const;

  it("sends an update immediately instead of in the next round", () => {
    const core = new CoreHarness(EAGER);
    fillTable(core, 5);
    core.advance(10_000);
    drainBroadcasts(core);

    core.receive(aliveOf("news", 20));
    core.advance(0);

    const packets = core.takeSent();
    expect(packets.length).toBe(3);
    expect(packets[0]?.messages).toMatchObject([{ kind: "alive", node: "news" }]);
  });

  it("batches updates that arrive together into one packet", () => {
    const core = new CoreHarness(EAGER);
    fillTable(core, 5);
    core.advance(10_000);
    drainBroadcasts(core);

    core.receive([aliveOf("x", 20), aliveOf("y", 21)]);
    core.advance(0);

    expect(core.takeSent()[0]?.messages.length).toBe(2);
  });

  it("sends no more in total than the rounds alone would", () => {
    const count = (eagerGossip: boolean): number => {
      const core = new CoreHarness({ ...GOSSIP, eagerGossip });
      fillTable(core, 20);
      core.advance(60_000);
      drainBroadcasts(core);
      core.receive(aliveOf("news", 200));
      core.advance(60_000);
      return core.takeMessages().length;
    };

    expect(count(true)).toBe(count(false));
  });

  it("obeys its rate limit and leaves the excess to periodic rounds", () => {
    const core = new CoreHarness({ ...EAGER, eagerGossipPerSecond: 5, gossipIntervalMs: 60_000 });
    fillTable(core, 5);
    core.takeSent();

    for (let number = 0; number < 50; number += 1) {
      core.receive(aliveOf(`x${number}`, 20 + number));
      core.advance(6);
    }

    // The rate limit allows a burst of five packets, plus at most two in the elapsed 300 ms.
    const sentCount = core.takeSent().length;
    expect(sentCount).toBeGreaterThan(0);
    expect(sentCount).toBeLessThanOrEqual(7);
  });

  it("batches the updates that arrive during the delay between eager rounds", () => {
    const core = new CoreHarness({ ...EAGER, gossipIntervalMs: 60_000 });
    fillTable(core, 5);
    core.advance(1_000);
    drainBroadcasts(core);

    core.receive(aliveOf("x", 20));
    core.advance(0);
    const first = core.takeSent();
    core.receive(aliveOf("y", 21));
    core.advance(1);
    core.receive(aliveOf("z", 22));
    core.advance(3);
    const meanwhile = core.takeSent();
    core.advance(1);

    expect(first.length).toBe(3);
    expect(meanwhile).toEqual([]);
    expect(core.takeSent()[0]?.messages.length).toBeGreaterThanOrEqual(2);
  });

  it("sends up to 12 packets per target to flush fresh broadcasts", () => {
    let waiting = 40;
    const core = new CoreHarness({
      ...EAGER,
      gossipIntervalMs: 60_000,
      delegate: {
        takeBroadcasts: (_overhead, limitBytes) => {
          const count = Math.min(waiting, Math.floor(limitBytes / 500));
          waiting -= count;
          return Array.from({ length: count }, () => new Uint8Array(400));
        },
        hasFreshBroadcasts: () => waiting > 0,
      },
    });
    fillTable(core, 1);
    core.advance(1_000);
    drainBroadcasts(core);
    waiting = 40;

    core.call(() => core.swim.requestGossip(core.nowMs));
    core.advance(0);

    expect(core.takeSent().length).toBe(12);
    core.advance(6);
    expect(core.takeSent().length).toBeGreaterThan(0);
  });

  it("batches updates during a mass join, but sends an isolated update immediately", () => {
    const core = new CoreHarness({ ...EAGER, gossipIntervalMs: 60_000 });
    fillTable(core, 5);
    core.advance(10_000);
    drainBroadcasts(core);
    const packetsAfter = (count: number): number => {
      core.takeSent();
      for (let number = 0; number < count; number += 1) {
        const meta = Uint8Array.of(core.nowMs / 1_000);
        core.receive(aliveOf(`x${number}`, 20 + number, { incarnation: core.nowMs, meta }));
        core.advance(20);
      }
      return core.takeSent().length;
    };

    const alone = packetsAfter(1);
    core.advance(5_000);
    const many = packetsAfter(40);

    expect(alone).toBeGreaterThan(0);
    // Updates arrive every 20 ms and are batched for at least 80 ms, so at most every fourth update
    // starts a round. The bound allows seven more rounds before batching begins, and six targets
    // per round.
    expect(many).toBeGreaterThan(0);
    expect(many).toBeLessThan((40 / 4 + 7) * 6);

    core.advance(5_000);

    expect(packetsAfter(1)).toBeGreaterThan(0);
  });

  it("leaves a non-urgent delegate broadcast to the next periodic round", () => {
    let waiting = 0;
    const core = new CoreHarness({
      ...EAGER,
      delegate: {
        takeBroadcasts: () => (waiting-- > 0 ? [Uint8Array.of(1)] : []),
        hasBroadcasts: () => waiting > 0,
      },
    });
    fillTable(core, 5);
    core.advance(10_000);
    core.takeSent();
    waiting = 1;

    core.call(() => core.swim.requestGossip(core.nowMs, true));
    core.advance(0);

    expect(core.takeMessages().filter(({ kind }) => kind === "user")).toEqual([]);

    core.advance(200);

    expect(core.takeMessages().some(({ kind }) => kind === "user")).toBe(true);
  });

  it("can be triggered by requestGossip", () => {
    const core = new CoreHarness({
      ...EAGER,
      delegate: { takeBroadcasts: () => [Uint8Array.of(1)] },
    });
    fillTable(core, 5);
    core.advance(10_000);
    core.takeSent();

    core.call(() => core.swim.requestGossip(core.nowMs));
    core.advance(0);

    expect(core.takeMessages().some(({ kind }) => kind === "user")).toBe(true);
    expect(endpoint(2).port).toBe(7_946);
  });
});

describe("gossip in a mass join", () => {
  const EAGER = {
    ...GOSSIP,
    gossipIntervalMs: 60_000,
    eagerGossip: true,
    compress: false,
  } as const;

  /**
   * Creates a core with 100 peers that is in the middle of a mass join. It saw five waves of ten
   * joins, 5 ms apart, about 800 ms ago.
   */
  function busyCore(): CoreHarness {
    const core = new CoreHarness(EAGER);
    fillTable(core, 100);
    core.advance(10_000);
    drainBroadcasts(core);
    for (let wave = 0; wave < 5; wave += 1) {
      for (let number = 0; number < 10; number += 1) core.receive(newcomer(wave * 10 + number));
      core.advance(5);
    }
    core.advance(800);
    core.takeSent();
    return core;
  }
  const newcomer = (number: number): ReturnType<typeof aliveOf> =>
    aliveOf(`new${number}`, 2, { port: 1_000 + number });

  /** Advances by `durationMs` and counts the alive messages sent about each member. */
  function transmissionsWithin(core: CoreHarness, durationMs: number): Map<string, number> {
    core.advance(durationMs);
    const counts = new Map<string, number>();
    for (const message of core.takeMessages()) {
      if (message.kind !== "alive") continue;
      counts.set(message.node, (counts.get(message.node) ?? 0) + 1);
    }
    return counts;
  }

  it("leaves half of the transmissions to periodic rounds", () => {
    const core = busyCore();

    core.receive(newcomer(99));

    expect(transmissionsWithin(core, 0).get("new99")).toBe(6);
  });

  it("sends a local refutation immediately", () => {
    const core = busyCore();
    core.receive(Array.from({ length: 12 }, (_, index) => newcomer(100 + index)));
    core.receive({ kind: "suspect", incarnation: 1, node: "self", from: "m2" });

    expect(transmissionsWithin(core, 10).get("self")).toBeGreaterThanOrEqual(6);
  });

  it("leaves fresh updates to the broadcast tree instead of piggybacking them on acks", () => {
    const core = busyCore();
    core.receive(Array.from({ length: 12 }, (_, index) => newcomer(100 + index)));
    core.takeSent();

    core.receive({ kind: "ping", sequenceNumber: 1, node: "self" });

    expect(
      core
        .takeMessages()
        .filter((message) => message.kind === "alive" && message.node === "new100"),
    ).toEqual([]);
  });
});
