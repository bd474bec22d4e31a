/**
 * Measures failure detection: the time from a fault until every other member has logged the
 * failure.
 *
 * Each of the compared agent variants (subjects) reuses one cluster for all runs, which settles
 * while the other variants are measured. The clusters are never closed explicitly. Their agents are
 * killed when the PID namespace created by `run-in-namespace.ts` ends.
 */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { BenchCluster } from "../bench-cluster.ts";
import { type FigureName, GONE_LIMIT_MS, TUNED_CONFIG } from "../metric-definitions.ts";
import { temporaryFolder } from "../install-package.ts";
import type { Subject } from "../results.ts";
import { type Measurement, type Turn, wait } from "./measurement.ts";

/** The minimum time between a join and the next fault in the same cluster. */
const SETTLE_MS = 3_000;
/**
 * The maximum random delay before a fault. It equals the default probe interval, so that faults
 * occur at a random point in the probe cycle.
 */
const JITTER_MS = 1_000;

export const detectionMeasurements: readonly Measurement[] = [
  { ...detection("killed-of-6", 6, "SIGKILL"), runs: 60 },
  detection("killed", 16, "SIGKILL"),
  detection("frozen", 16, "SIGSTOP"),
];

function detection(name: FigureName, memberCount: number, signal: NodeJS.Signals): Measurement {
  const healthy = new Map<Subject, { cluster: BenchCluster; sinceMs: number }>();
  return {
    name,
    runs: 30,
    runSeconds: 20,
    subjects: ["ours", "tuned", "reference"],
    async measure(turn) {
      const { subject, run } = turn;
      const kept = healthy.get(subject);
      // Remove the cluster from the map, so that a retry after an error starts a new cluster.
      healthy.delete(subject);
      const cluster = kept?.cluster ?? (await startCluster(turn, memberCount));
      const settledMs = kept === undefined ? 0 : performance.now() - kept.sinceMs;
      await wait(Math.max(0, SETTLE_MS - settledMs) + JITTER_MS * Math.random());
      // Never pick the first member as the victim, because restarted members join through it.
      const victim = cluster.memberAt(1 + (run % (memberCount - 1)));
      const line = new RegExp(`EventMemberFailed: ${victim.agent.node} `);
      const detectedMs = await cluster.untilLogged(line, memberCount - 1, GONE_LIMIT_MS, () =>
        victim.agent.signal(signal),
      );
      await cluster.restart(victim);
      healthy.set(subject, { cluster, sinceMs: performance.now() });
      return { [name]: [detectedMs] };
    },
  };
}

function startCluster({ subject, program }: Turn, memberCount: number): Promise<BenchCluster> {
  if (subject !== "tuned") return BenchCluster.start({ program, memberCount });
  const file = join(temporaryFolder(), "tuned.json");
  writeFileSync(file, JSON.stringify(TUNED_CONFIG));
  return BenchCluster.start({ program, memberCount, flags: [`-config-file=${file}`] });
}
