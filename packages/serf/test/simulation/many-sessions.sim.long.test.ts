/** Tests event delivery with many sender sessions, and with very old sessions. */
import { expect, it } from "vitest";
import { MemorySnapshot } from "../support/memory-snapshot.ts";
import { StreamingCluster } from "./event-stream-scenario.ts";

const HOUR_MS = 3_600_000;

/**
 * Runs a short-lived member that joins, sends one event and leaves. It cannot reach the members in
 * `unreachable`.
 */
function runJob(cluster: StreamingCluster, name: string, unreachable: readonly string[]): void {
  const { simulation } = cluster;
  cluster.add(name);
  simulation.impair({ from: [name], to: unreachable, lossRatio: 1 });
  simulation.impair({ from: unreachable, to: [name], lossRatio: 1 });
  cluster.join(name, "m0");
  cluster.send(name, 1);
  const stop = (): void => simulation.after(0, () => simulation.crash(name));
  cluster.call(name, (core, nowMs) => core.leave(nowMs, stop));
}

function lossesOf(
  cluster: StreamingCluster,
  member: string,
): { count: number; mayBeMore: boolean } {
  const losses = cluster.reports.flatMap(({ name, report }) =>
    name === member && report.kind === "events-lost" ? [report] : [],
  );
  const count = losses.reduce((sum, loss) => sum + loss.count, 0);
  return { count, mayBeMore: losses.some(({ mayBeMore }) => mayBeMore === true) };
}

it("with a new sender every second, a partitioned member receives each event or reports it as lost", () => {
  const options = { tombstoneTimeoutMs: 10_000, eventBufferSlots: 8 };
  const cluster = new StreamingCluster({ seed: 1, memberCount: 3, options });
  for (let count = 0; count < 150; count += 1) {
    if (count === 30) cluster.simulation.isolate("m2").forMs(100_000);
    runJob(cluster, `job-${count}`, count >= 30 && count < 130 ? ["m2"] : []);
    cluster.simulation.runFor(1_000);
  }
  cluster.simulation.runFor(100_000);

  const gotCount = cluster.userEvents("m2").length;
  expect(cluster.userEvents("m1")).toHaveLength(150);
  expect(gotCount).toBeLessThan(150);
  expect(lossesOf(cluster, "m2")).toEqual({ count: 150 - gotCount, mayBeMore: false });
  expect(cluster.losses.filter((loss) => !loss.startsWith("m2"))).toEqual([]);
});

it.each([
  { jobCount: 3, eventBufferSlots: 512, loss: { count: 0, mayBeMore: false } },
  { jobCount: 20, eventBufferSlots: 512, loss: { count: 0, mayBeMore: false } },
  { jobCount: 3, eventBufferSlots: 1, loss: { count: 2, mayBeMore: false } },
  { jobCount: 20, eventBufferSlots: 1, loss: { count: 19, mayBeMore: false } },
])(
  "after a partition of over an hour, members receive those of $jobCount events that fit in $eventBufferSlots slots, and report the rest",
  ({ eventBufferSlots, jobCount, loss }) => {
    const swim = { probeIntervalMs: 20_000 };
    const options = { eventBufferSlots };
    const cluster = new StreamingCluster({ seed: 1, memberCount: 4, options, swim });
    const outage = cluster.simulation.partition([
      ["m2", "m3"],
      ["m0", "m1"],
    ]);
    cluster.simulation.runFor(10_000);
    for (let count = 0; count < jobCount; count += 1) {
      runJob(cluster, `job-${count}`, ["m2", "m3"]);
      cluster.simulation.runFor(1_000);
    }
    cluster.simulation.runFor(1.1 * HOUR_MS);

    outage.heal();
    cluster.simulation.runFor(120_000);
    cluster.add("newcomer");
    cluster.join("newcomer", "m0");
    cluster.simulation.runFor(120_000);

    for (const name of ["m2", "m3"]) {
      expect(cluster.userEvents(name)).toHaveLength(Math.min(jobCount, eventBufferSlots));
      expect(lossesOf(cluster, name)).toMatchObject(loss);
    }
    expect(cluster.losses.filter((one) => !/^m[23]/.test(one))).toEqual([]);
  },
);

it("reports no false loss after a member was down, or a sender was idle, for two hours", () => {
  const snapshot = new MemorySnapshot();
  const environmentOf = (name: string) => (name === "m2" ? { snapshot: snapshot.open() } : {});
  const swim = { probeIntervalMs: 20_000 };
  const cluster = new StreamingCluster({ seed: 1, memberCount: 3, environmentOf, swim });
  for (const name of cluster.names) cluster.send(name);
  cluster.simulation.runFor(5_000);
  cluster.simulation.crash("m2");
  cluster.simulation.runFor(2 * HOUR_MS);
  cluster.add("newcomer");
  cluster.join("newcomer", "m0");
  cluster.simulation.runFor(10_000);

  cluster.restart("m2", { recovered: snapshot.recover() });
  cluster.send("m0");
  cluster.simulation.runFor(200_000);

  expect(cluster.losses).toEqual([]);
  expect(cluster.promise.repeated(cluster.names)).toEqual([]);
  expect([cluster.userEvents("newcomer"), cluster.userEvents("m2").at(-1)]).toEqual([
    ["m0 1"],
    "m0 1",
  ]);
});

it("no member reports an outdated message at 17 events per second", () => {
  const cluster = new StreamingCluster({ seed: 1, memberCount: 3 });
  let count = 0;

  cluster.stream(() => `m${(count += 1) % 3}`, 17, 200_000, 1);

  expect(cluster.reports.filter(({ report }) => report.kind === "message-outdated")).toEqual([]);
});
