/**
 * Measures failure detection: the time from a fault until every other member has logged the
 * failure.
 *
 * All runs of a subject reuse one cluster. It is never closed explicitly: its agents are killed when
 * the PID namespace created by `run-in-namespace.ts` ends.
 */
import { BenchCluster } from "../bench-cluster.ts";
import { DETECTION_RUNS_MIN, type FigureName, GONE_LIMIT_MS } from "../metric-definitions.ts";
import { type Measurement, wait } from "./measurement.ts";

/** The minimum time between a join and the next fault in the same cluster. */
const SETTLE_MS = 3_000;
/**
 * The maximum random delay before a fault. It equals the default probe interval, so that faults
 * occur at a random point in the probe cycle.
 */
const JITTER_MS = 1_000;

export const detectionMeasurements: readonly Measurement[] = [
  detection("killed-of-6", 6, "SIGKILL"),
  detection("killed", 16, "SIGKILL"),
  detection("frozen", 16, "SIGSTOP"),
];

function detection(name: FigureName, memberCount: number, signal: NodeJS.Signals): Measurement {
  let healthy: BenchCluster | undefined;
  return {
    name,
    runs: DETECTION_RUNS_MIN,
    runSeconds: 11,
    isConcurrent: true,
    async measure({ program, run }) {
      const cluster = healthy ?? (await BenchCluster.start({ program, memberCount }));
      // Forget the cluster, so that a retry after an error starts a new one.
      healthy = undefined;
      await wait(SETTLE_MS + JITTER_MS * Math.random());
      // Never pick the first member as the victim, because restarted members join through it.
      const victim = cluster.memberAt(1 + (run % (memberCount - 1)));
      const line = new RegExp(`EventMemberFailed: ${victim.agent.node} `);
      const detectedMs = await cluster.untilLogged(line, memberCount - 1, GONE_LIMIT_MS, () =>
        victim.agent.signal(signal),
      );
      await cluster.restart(victim);
      healthy = cluster;
      return { [name]: [detectedMs] };
    },
  };
}
