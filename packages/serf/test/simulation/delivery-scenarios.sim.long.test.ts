/**
 * Tests the event delivery guarantees one case at a time. `delivery-guarantees.sim.nightly.test.ts`
 * tests them with many seeds.
 */
import type { RecoveredState } from "@x/serf";
import { describe, expect, it } from "vitest";
import { MemorySnapshot } from "../support/memory-snapshot.ts";
import { StreamingCluster, streamThroughFault } from "./event-stream-scenario.ts";

/**
 * Matches the error for a full event queue. The start of the message must not change: RPC errors
 * have no code, so clients recognise the error by that text.
 */
const NO_ROOM: unknown = expect.stringMatching(/^no room for the event/);

const fromFirst = (): string => "m0";
/** A placeholder endpoint, which `Cluster` replaces for each member. */
const ANY = { address: "10.0.0.1", port: 7_946 };

describe("every healthy member gets every event once", () => {
  it("at 1,000 events per second with four members, 5% loss and a crashing collector", () => {
    const fault = "5 % loss, and the collector crashes";
    streamThroughFault({ seed: 1, memberCount: 4, senderCount: 2, perSecond: 1_000, fault });
  });

  it.each([1, 2])("even when gossip loses the last event: %i senders", (senderCount) => {
    const cluster = new StreamingCluster({
      seed: 1,
      memberCount: 4,
      swim: { pushPullIntervalMs: 0 },
    });
    const { names, simulation } = cluster;
    cluster.send("m1");
    simulation.runFor(1_000);
    simulation.isolate("m3").forMs(4_000);

    // With two senders, both events get the same Lamport time. Neither side can then tell from its
    // Lamport clock that it has missed an event.
    for (const sender of ["m0", "m3"].slice(0, senderCount)) cluster.send(sender);

    expect(cluster.settle(names, 15_000)).toEqual([]);
  });

  it("even after being partitioned for 25 s and marked as failed", () => {
    const cluster = new StreamingCluster({ seed: 1, memberCount: 4 });
    cluster.simulation.isolate("m3").forMs(25_000);
    let count = 0;

    cluster.stream(() => ((count += 1) % 3 === 0 ? "m3" : "m0"), 50, 25_000);

    expect(cluster.settle(cluster.names, 30_000)).toEqual([]);
    expect([...cluster.promise.repeated(cluster.names), ...cluster.losses]).toEqual([]);
  });

  it("even after joining its own cluster again without replay", () => {
    const cluster = new StreamingCluster({ seed: 1, memberCount: 4 });
    cluster.simulation
      .impair({ from: cluster.names, to: ["m3"], datagramLossRatio: 1 })
      .forMs(1_200);
    cluster.stream(fromFirst, 100, 1_000);

    cluster.join("m3", "m1");

    expect(cluster.settle(cluster.names, 10_000)).toEqual([]);
  });
});

describe("the events of one sender keep their order", () => {
  it.each([6, 3_000])("in a burst of %i events of increasing size", (count) => {
    const cluster = new StreamingCluster({ seed: 1, memberCount: 4 });

    for (let index = 0; index < count; index += 1) cluster.send("m1", index % 400);

    expect(cluster.settle(cluster.names, 5_000)).toEqual([]);
    expect(cluster.promise.outOfOrder(cluster.names)).toEqual([]);
  });

  it("if some go over TCP", () => {
    const cluster = new StreamingCluster({
      seed: 1,
      memberCount: 4,
      options: { userEventSizeLimit: 9_216 },
    });

    for (let index = 0; index < 40; index += 1) cluster.send("m1", index % 3 === 0 ? 5_000 : 10);

    expect(cluster.settle(cluster.names, 5_000)).toEqual([]);
    expect(cluster.promise.outOfOrder(cluster.names)).toEqual([]);
  });

  it("while other members are also sending", () => {
    streamThroughFault({
      seed: 1,
      memberCount: 8,
      senderCount: 7,
      perSecond: 200,
      fault: "nothing",
    });
  });
});

describe("old events", () => {
  function afterStream(): StreamingCluster {
    const cluster = new StreamingCluster({ seed: 1, memberCount: 3 });
    cluster.stream(fromFirst, 500, 2_000, 1);
    cluster.simulation.runFor(1_000);
    return cluster;
  }

  it.each([
    { ignoreOldEvents: true, count: 0 },
    { ignoreOldEvents: false, count: 512 },
  ])("reach a new member as in HashiCorp Serf: %j", ({ count, ignoreOldEvents }) => {
    const cluster = afterStream();
    cluster.add("new");

    cluster.join("new", "m1", { ignoreOldEvents });
    cluster.simulation.runFor(30_000);

    expect(cluster.userEvents("new")).toEqual(cluster.userEvents("m0").slice(1_000 - count));
    expect(cluster.losses).toEqual([]);
  });

  it("do not reach a new member through gossip that arrives before the join response", () => {
    const cluster = new StreamingCluster({ seed: 1, memberCount: 2 });
    cluster.stream(fromFirst, 500, 1_000, 1);
    cluster.simulation.runFor(500);
    const names = ["a", "b", "c", "d"];

    for (const name of names) {
      cluster.add(name);
      cluster.join(name, "m1");
      cluster.simulation.runFor(500);
    }

    expect(names.flatMap((name) => cluster.userEvents(name))).toEqual([]);
  });

  it("all reach a member that restarts from its snapshot", () => {
    const snapshot = new MemorySnapshot();
    const environmentOf = (name: string) => (name === "m2" ? { snapshot: snapshot.open() } : {});
    const cluster = new StreamingCluster({ seed: 1, memberCount: 3, environmentOf });
    cluster.stream(fromFirst, 50, 1_000, 1);
    cluster.simulation.crash("m2");
    cluster.stream(fromFirst, 500, 2_000, 1);

    cluster.restart("m2", { recovered: snapshot.recover() });

    expect(cluster.settle(cluster.names, 10_000)).toEqual([]);
    expect(cluster.promise.repeated(cluster.names)).toEqual([]);
  });

  it("reach a member whose snapshot has no positions only if they are newer than the snapshot", () => {
    const cluster = afterStream();
    cluster.simulation.crash("m2");
    cluster.stream(fromFirst, 200, 2_000, 1);
    const { address, port } = cluster.core("m0").localMember.endpoint;
    const recovered: RecoveredState = {
      alive: new Map([["m0", `${address}:${port}`]]),
      failed: new Map(),
      lamportTime: 9n,
      eventLamportTime: 1_000n,
      queryLamportTime: 0n,
    };

    cluster.restart("m2", { recovered });

    expect(cluster.settle(cluster.names, 10_000)).toEqual([]);
    expect(cluster.promise.repeated(cluster.names)).toEqual([]);
  });
});

it("a member that joins another cluster without replay gets none of its old events", () => {
  const cluster = new StreamingCluster({ seed: 1, memberCount: 2 });
  cluster.stream(fromFirst, 500, 2_000, 1);
  for (const name of ["a", "b"]) cluster.add(name);
  cluster.join("a", "b");
  // Wait until the events are no longer being gossiped.
  cluster.simulation.runFor(30_000);

  cluster.join("a", "m1");
  cluster.simulation.runFor(30_000);
  cluster.send("m0");
  cluster.simulation.runFor(1_000);

  expect(cluster.userEvents("a")).toEqual(["m0 1000"]);
});

describe("a sender above the rate limit", () => {
  const large = { seed: 1, memberCount: 2, options: { userEventSizeLimit: 9_216 } };

  it("is notified when the queue has room again, and loses no events", () => {
    const cluster = new StreamingCluster(large);
    for (let index = 0; index < 200; index += 1) cluster.send("m0", 5_000);
    expect(cluster.core("m0").hasRoomForEvent).toBe(false);
    let hadRoom: boolean | undefined;

    cluster.call("m0", (core, nowMs) =>
      core.waitForEventRoom(nowMs, () => (hadRoom = core.hasRoomForEvent)),
    );

    expect(hadRoom).toBeUndefined();
    expect(cluster.settle(cluster.names, 5_000)).toEqual([]);
    expect(hadRoom).toBe(true);
  });

  it("gets an error when the queue is full, and reports its unsent events on shutdown", () => {
    const cluster = new StreamingCluster(large);
    let acceptedCount = 0;

    expect(() => {
      for (; acceptedCount < 5_000; acceptedCount += 1) cluster.send("m0", 9_000);
    }).toThrow(expect.objectContaining({ code: "event-limit", message: NO_ROOM }));
    cluster.call("m0", (core, nowMs) => core.shutdown(nowMs));

    expect(cluster.losses).toEqual([`m0 unsent ${acceptedCount}`]);
  });

  it("does not delay a single event from another member", () => {
    const cluster = new StreamingCluster({ seed: 1, memberCount: 3 });
    for (let index = 0; index < 3_000; index += 1) cluster.send("m0", 400);
    cluster.simulation.runFor(300);
    const before = cluster.core("m1").lamportTimes.event;

    cluster.send("m1");

    expect(cluster.core("m1").lamportTimes.event).toBe(before + 1n);
  });
});

it("a member partitioned for longer than the retention period reports how many events it lost", () => {
  const measured: number[] = [];
  const cluster = new StreamingCluster({
    seed: 1,
    memberCount: 3,
    environmentOf: () => ({
      measure: (quantity, value) => void (quantity === "events-lost" && measured.push(value)),
    }),
  });
  cluster.simulation.isolate("m2").forMs(90_000);

  cluster.stream(fromFirst, 20, 90_000, 1);
  cluster.simulation.runFor(70_000);

  const lostCount = 1_800 - cluster.userEvents("m2").length;
  expect(lostCount).toBeGreaterThan(0);
  expect(cluster.losses).toEqual([`m2 missed ${lostCount}`]);
  expect(measured).toEqual([lostCount]);
});

it("a standard-gossip peer receives no anti-entropy messages", () => {
  const received: number[] = [];
  const cluster = new StreamingCluster({
    seed: 1,
    memberCount: 4,
    optionsOf: (name) =>
      name === "m3" ? { swim: { eagerGossip: false, advertiseEndpoint: ANY } } : {},
    environmentOf: (name) => ({
      measure(quantity, bytes) {
        if (name === "m3" && quantity === "message-received-bytes") received.push(bytes);
      },
    }),
  });
  cluster.simulation.runFor(10_000);
  received.length = 0;
  cluster.simulation.impair({ from: cluster.names, to: cluster.names, datagramLossRatio: 0.1 });

  cluster.stream(fromFirst, 10, 9_000, 400);

  // Every message that m3 received must be an event. Events in this test exceed 400 bytes, whereas
  // anti-entropy digests and requests are smaller.
  expect(received.length).toBeGreaterThan(80);
  expect(Math.min(...received)).toBeGreaterThan(400);
});
