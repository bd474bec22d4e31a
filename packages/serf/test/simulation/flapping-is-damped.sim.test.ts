import { SeededRandom } from "@x/simulator";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { FlapDamping } from "../../src/members/flap-damping.ts";
import { converged, simulateCluster, type WatchedCluster } from "../support/simulate-cluster.ts";
import { campaignOf } from "./scenario-campaign.ts";

const campaign = campaignOf("a flapping member", "flapping-is-damped");

const STABLE_MS = 30_000;
/** Thresholds at which two failures start a hold, which keeps the simulations short. */
const THRESHOLDS = { flapFailureLimit: 2, flapWindowMs: 120_000 };
const OTHERS = ["m0", "m1", "m2", "m3", "m4", "m5"];

function formed(
  seed: number,
  options: { readonly flapFailureLimit?: number } = {},
): WatchedCluster {
  return simulateCluster({
    seed,
    memberCount: 7,
    network: { latency: { kind: "uniform", minMs: 0.5, maxMs: 20 } },
    options: { ...THRESHOLDS, ...options },
    swim: { profile: "local" },
    replayHint: (failed) => campaign.replayCommand(failed),
  }).form();
}

/**
 * Makes a member flap `times` times. Each time, it receives nothing for 25 s and then recovers for
 * 20 s, which is too short to count as stable (`STABLE_MS`).
 */
function flap(cluster: WatchedCluster, name: string, times: number): void {
  for (let time = 0; time < times; time += 1) {
    cluster.impair({ from: "all", to: [name], lossRatio: 1 }).forMs(25_000);
    cluster.runFor(45_000);
  }
}

/**
 * Crashes and restarts m6 `times` times. It must be listed as alive within 5 s of each restart,
 * unless it rejoins through a peer that missed its previous join intent. It crashes too soon to
 * save its Lamport clock, so its next intent can then repeat that intent's time.
 */
function crashLoop(seed: number, times: number): void {
  const random = new SeededRandom(seed).fork("lives");
  const cluster = formed(seed);
  const clockOf = (name: string): bigint => cluster.core(name).lamportTimes.member;
  for (let life = 0; life < times; life += 1) {
    cluster.crash("m6", random.pick(["process", "machine"]));
    cluster.runUntil(() => OTHERS.every((name) => cluster.status(name, "m6") === "failed"));
    cluster.runFor(random.between(0, 5_000));
    cluster.restart("m6");
    const reports = cluster.reports.map(({ report }) => report);
    const peer = reports.findLast((report) => report.kind === "rejoin-attempted")?.name ?? "";
    const hasMissedIntent = OTHERS.some((name) => clockOf(name) > clockOf(peer));
    cluster.runUntil(converged, { withinMs: 5_000 + (hasMissedIntent ? STABLE_MS : 0) });
  }
}

/** Partitions the cluster twice, and returns the time it takes to converge the second time. */
function secondHealingMs(seed: number, options: { readonly flapFailureLimit?: number }): number {
  const cluster = formed(seed, options);
  const halves = [
    ["m0", "m1", "m2"],
    ["m3", "m4", "m5", "m6"],
  ];
  const isSplit = (): boolean =>
    halves.every((half) =>
      half.every((name) => cluster.listed(name, "alive").join() === half.join()),
    );
  let healingMs = 0;
  for (let time = 0; time < 2; time += 1) {
    const apart = cluster.partition(halves);
    cluster.runUntil(isSplit, { withinMs: 120_000 });
    apart.heal();
    healingMs = cluster.runUntil(converged, { withinMs: 300_000 });
  }
  return healingMs;
}

/**
 * Lists the kinds of the events that the member `by` received about the member `about`, leaving out
 * `member-update`.
 */
function statusEvents(cluster: WatchedCluster, by: string, about: string): readonly string[] {
  return cluster.story(by, about).filter((kind) => kind !== "member-update");
}

describe("a flapping member", () => {
  it.each(campaign.batches)("is listed as failed until it is stable ($title)", (batch) => {
    campaign.run(batch, (seed) => {
      const cluster = formed(seed);
      const before = OTHERS.map((name) => statusEvents(cluster, name, "m6").length);
      flap(cluster, "m6", 3);

      for (const [index, name] of OTHERS.entries()) {
        const observed = statusEvents(cluster, name, "m6").slice(before[index]);
        expect(observed).toEqual(["member-failed", "member-join", "member-failed"]);
        // Flap damping does not affect the SWIM layer, which still treats m6 as alive.
        expect(cluster.core(name).swim.member("m6")?.state).toBe("alive");
        expect(OTHERS.flatMap((other) => statusEvents(cluster, name, other))).not.toContain(
          "member-failed",
        );
      }
      campaign.count("flaps", 3);

      cluster.runUntil(converged, { withinMs: STABLE_MS });
      expect(cluster.quietProblems()).toEqual([]);
    });
  });

  it.each(campaign.batches)(
    "is listed as alive immediately after a crash and restart ($title)",
    (batch) => {
      campaign.run(batch, (seed) => {
        crashLoop(seed, 3);
        campaign.count("lives", 3);
      });
    },
  );

  it("fails that scenario if a join intent does not end the hold", () => {
    const noteJoin = vi.spyOn(FlapDamping.prototype, "noteJoin").mockReturnValue();
    onTestFinished(() => noteJoin.mockRestore());

    expect(() => crashLoop(210, 3)).toThrow("not reached within 5000 ms");
  });

  it.each(campaign.batches)("is not confused with a repeated partition ($title)", (batch) => {
    campaign.run(batch, (seed) => {
      // This scenario needs two simulations per seed, so it saves time by using only every fourth
      // seed.
      if (seed % 4 !== 0) return;

      expect(secondHealingMs(seed, {})).toBe(secondHealingMs(seed, { flapFailureLimit: 0 }));
      campaign.count("healings");
    });
  });

  it.runIf(campaign.runsAllSeeds)("was covered by all three scenarios", () => {
    expect(campaign.counted("flaps")).toBe(3 * campaign.seedCount);
    expect(campaign.counted("lives")).toBe(3 * campaign.seedCount);
    expect(campaign.counted("healings")).toBe(Math.floor(campaign.seedCount / 4));
  });
});
