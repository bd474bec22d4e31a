import { workload } from "@x/test-support";
import { describe, expect, it } from "vitest";
import { Cluster, type ClusterSetup } from "../support/cluster.ts";

const SEEDS = workload({ local: [1], full: [1, 2, 3] });

/** Forms a cluster, crashes `m1`, and restarts it after `pauseMs` on the machine `reborn`. */
function restarted(setup: ClusterSetup, pauseMs: number): Cluster {
  const cluster = new Cluster({
    network: { latency: { kind: "uniform", minMs: 0.5, maxMs: 20 } },
    ...setup,
  }).form();
  // A tag change raises m1's incarnation. The restarted process starts with a lower incarnation, so
  // its alive message looks stale to its peers.
  cluster.call("m1", (core, nowMs) => core.setTags({ role: "web" }, nowMs, () => {}));
  cluster.simulation.runFor(3_000);
  cluster.simulation.crash("m1");
  cluster.simulation.runFor(pauseMs);
  startAgain(cluster, "reborn");
  return cluster;
}

function startAgain(cluster: Cluster, machine: string): void {
  cluster.add("m1", { machine });
  cluster.join(machine, "m0", { attempts: 3 });
}

function isAccepted(cluster: Cluster, machine: string = "reborn"): boolean {
  const { address } = cluster.core(machine).localMember.endpoint;
  return cluster.running().every((by) => {
    const member = cluster.core(by).member("m1");
    return member?.status === "alive" && member.endpoint.address === address;
  });
}

describe("a member that restarts with the same name at a new address", () => {
  const cases = [2, 5, 12].flatMap((memberCount) =>
    [0, 2_500, 15_000].map((pauseMs) => ({ memberCount, pauseMs })),
  );

  it.each(cases)(
    "is accepted within 2 s after the old record has failed ($memberCount members, after $pauseMs ms)",
    ({ memberCount, pauseMs }) => {
      for (const seed of SEEDS) {
        const cluster = restarted({ seed, memberCount }, pauseMs);
        const hasFailed = (): boolean => cluster.story("m0", "m1").includes("member-failed");

        cluster.simulation.runUntil(hasFailed, { withinMs: 40_000 });
        cluster.simulation.runUntil(() => isAccepted(cluster), { withinMs: 2_000 });
        cluster.simulation.runFor(10_000);

        expect(cluster.core("reborn").state).toBe("alive");
        expect(cluster.story("m0", "m1").slice(2)).toEqual(["member-failed", "member-join"]);
      }
    },
  );

  it.each(SEEDS)("is accepted despite repeated restarts and packet loss (seed %i)", (seed) => {
    const cluster = restarted({ seed, memberCount: 7, network: { lossRatio: 0.05 } }, 0);
    let machine = "reborn";
    for (const pauseMs of [1_000, 12_000, 3_000, 12_000]) {
      cluster.simulation.runFor(pauseMs);
      cluster.simulation.crash(machine);
      machine += "+";
      startAgain(cluster, machine);
    }

    cluster.simulation.runUntil(() => isAccepted(cluster, machine), { withinMs: 25_000 });

    expect(cluster.core(machine).state).toBe("alive");
  });

  it("is reported as failed and then joined, even within one coalescing period", () => {
    const memberCoalesce = { coalescePeriodMs: 3_000, quiescentPeriodMs: 1_000 };
    const cluster = restarted({ seed: 1, memberCount: 5, options: { memberCoalesce } }, 0);

    cluster.simulation.runFor(30_000);

    expect(cluster.story("m0", "m1").slice(-2)).toEqual(["member-failed", "member-join"]);
  });

  it("is not accepted if the new process has crashed too", () => {
    const cluster = restarted({ seed: 1, memberCount: 5 }, 0);
    cluster.simulation.runFor(500);
    cluster.simulation.crash("reborn");

    cluster.simulation.runFor(60_000);

    expect(cluster.story("m0", "m1").slice(2)).toEqual(["member-failed"]);
  });

  it("stays failed, as in HashiCorp Serf, if name conflict resolution is disabled", () => {
    const cluster = restarted(
      { seed: 1, memberCount: 5, options: { resolveNameConflicts: false } },
      0,
    );

    cluster.simulation.runFor(30_000);

    expect(cluster.core("reborn").state).toBe("alive");
    expect(cluster.status("m0", "m1")).toBe("failed");
  });
});
