import { workload } from "@x/test-support";
import { describe, expect, it } from "vitest";
import { Cluster, type ClusterSetup } from "../support/cluster.ts";

const EAST = ["east-1", "east-2", "east-3"];
const WEST = ["west-1", "west-2", "west-3"];
const ALL = [...EAST, ...WEST];
/** A period that is long enough for several periodic push/pulls. */
const EXCHANGES_MS = 100_000;

function send(cluster: Cluster, sender: string, name: string): void {
  cluster.call(sender, (core, nowMs) => core.userEvent(name, "", { coalesce: false }, nowMs));
  cluster.simulation.runFor(50);
}

/**
 * Forms two separate clusters, `EAST` and `WEST`. Sends one event in the first and five in the
 * second, then waits `ageMs`.
 */
function islands(ageMs: number, setup: Partial<ClusterSetup> = {}): Cluster {
  const cluster = new Cluster({ seed: 1, memberCount: 0, ...setup });
  for (const name of ALL) cluster.add(name);
  for (const [seed = "", ...others] of [EAST, WEST]) {
    for (const name of others) cluster.join(name, seed, { attempts: 3 });
  }
  cluster.simulation.runFor(10_000);
  send(cluster, "east-1", "old east");
  for (let count = 0; count < 5; count += 1) send(cluster, "west-1", "old west");
  cluster.simulation.runFor(ageMs);
  cluster.told.length = 0;
  return cluster;
}

function merge(cluster: Cluster, contact: string = "east-2", contacted: string = "west-2"): void {
  cluster.join(contact, contacted, { attempts: 3 });
  cluster.simulation.runUntil(() => cluster.agreesOn(ALL), { withinMs: 60_000 });
}

/** Returns the sorted names of the events that each member received after `islands()` returned. */
function received(cluster: Cluster): Record<string, readonly string[]> {
  return Object.fromEntries(ALL.map((name) => [name, cluster.userEvents(name).toSorted()]));
}

function onEveryMember(events: readonly string[]): Record<string, readonly string[]> {
  return Object.fromEntries(ALL.map((name) => [name, events]));
}

describe("when two clusters merge", () => {
  it.each([
    { ageMs: 5_000, contact: "east-2", contacted: "west-2" },
    { ageMs: 5_000, contact: "west-2", contacted: "east-2" },
    { ageMs: 70_000, contact: "east-2", contacted: "west-2" },
  ])("every member gets the new events, but not the other side's old events: %j", (row) => {
    const cluster = islands(row.ageMs, { network: { lossRatio: 0.05 } });

    merge(cluster, row.contact, row.contacted);
    send(cluster, "east-3", "new east");
    send(cluster, "west-3", "new west");
    cluster.simulation.runFor(EXCHANGES_MS);

    expect(received(cluster)).toEqual(onEveryMember(["new east", "new west"]));
  });

  it("no member reports the other side's old events as lost", () => {
    const cluster = islands(5_000);
    // Make east-3 miss the gossip about the next event, so that it must fetch the event through
    // anti-entropy. The response reveals that the west cluster has sent earlier events.
    cluster.simulation.isolate("east-3").forMs(1_500);
    cluster.join("east-2", "west-2");
    cluster.simulation.runFor(100);
    send(cluster, "west-3", "new west");

    cluster.simulation.runFor(40_000);

    expect(received(cluster)).toEqual(onEveryMember(["new west"]));
    expect(cluster.reports.filter(({ report }) => report.kind === "events-lost")).toEqual([]);
  });

  it("a member that is partitioned during the merge gets the events from its own side", () => {
    const cluster = islands(5_000);
    cluster.simulation.isolate("east-3").forMs(20_000);
    send(cluster, "east-1", "missed");
    cluster.simulation.runFor(10_000);

    merge(cluster);
    cluster.simulation.runFor(EXCHANGES_MS);

    expect(EAST.map((name) => cluster.userEvents(name))).toEqual(EAST.map(() => ["missed"]));
    expect(WEST.flatMap((name) => cluster.userEvents(name))).not.toContain("old east");
  });

  it("healing a later partition delivers the events sent during it, but no pre-merge events", () => {
    const cluster = islands(5_000);
    merge(cluster);
    cluster.simulation.runFor(5_000);

    // The partition lasts so long that only a reconnect can heal it, and only a push/pull can
    // deliver the events sent during it.
    cluster.simulation.partition([EAST, WEST]).forMs(150_000);
    send(cluster, "east-3", "apart east");
    send(cluster, "west-3", "apart west");
    cluster.simulation.runFor(150_000 + 2 * EXCHANGES_MS);

    expect(received(cluster)).toEqual(onEveryMember(["apart east", "apart west"]));
  });

  it("a member that later joins with replay gets old events, but does not spread them", () => {
    const cluster = islands(5_000);
    merge(cluster);
    cluster.add("late");

    cluster.join("late", "west-1", { ignoreOldEvents: false });
    cluster.simulation.runFor(EXCHANGES_MS);

    expect(cluster.userEvents("late")).toContain("old west");
    expect(received(cluster)).toEqual(onEveryMember([]));
  });
});

it("an event that a member has sent before its first join reaches the cluster", () => {
  const cluster = new Cluster({ seed: 1, memberCount: 2 }).form();
  cluster.add("late");
  send(cluster, "late", "hello");
  cluster.simulation.runFor(30_000);

  cluster.join("late", "m0");
  cluster.simulation.runFor(5_000);

  expect(cluster.names.map((name) => cluster.userEvents(name))).toEqual([
    ["hello"],
    ["hello"],
    ["hello"],
  ]);
});

describe("when both seeds restart at once without snapshots, and first find each other", () => {
  const restarted = (seed: number): Cluster => {
    const cluster = new Cluster({ seed, memberCount: 5 }).form();
    for (let count = 0; count < 20; count += 1) send(cluster, "m2", "before");
    cluster.simulation.runFor(90_000);
    for (const name of ["m0", "m1"]) cluster.simulation.crash(name);
    for (const name of ["m0", "m1"]) cluster.restart(name);
    cluster.join("m0", "m1");
    return cluster;
  };

  it.each(workload({ local: [1, 2], full: [1, 2, 3, 4, 5] }))(
    "they rejoin the cluster within 5 s, and their events are delivered: seed %i",
    (seed) => {
      const cluster = restarted(seed);

      cluster.simulation.runFor(5_000);
      expect(cluster.agreesOn(cluster.names)).toBe(true);
      cluster.told.length = 0;
      for (const name of ["m0", "m1"]) send(cluster, name, name);
      cluster.simulation.runFor(1_000);

      for (const name of ["m2", "m3", "m4"]) expect(cluster.userEvents(name)).toEqual(["m0", "m1"]);
    },
  );

  it("no member reports a cluster merge", () => {
    const cluster = restarted(1);

    cluster.simulation.runFor(EXCHANGES_MS);

    expect(cluster.reports.filter(({ report }) => report.kind === "clusters-merged")).toEqual([]);
  });
});
