/** Helpers shared by the experiments that `pnpm sim evidence` runs. */
import { Cluster, type ClusterSetup, type CoreEvent } from "../cluster.ts";

/** A cluster in which all members know each other. */
interface Formed {
  readonly cluster: Cluster;
  /** The virtual time at which the cluster first converged, in milliseconds. */
  readonly formedMs: number;
  /**
   * For each kind of event, the virtual time at which any member first emitted it. Clear the map to
   * start a new measurement.
   */
  readonly firstMs: Map<CoreEvent["kind"], number>;
}

/** Starts a cluster, waits for it to converge, and then runs it for another `restMs`. */
export function formedCluster(
  memberCount: number,
  setup: ClusterSetup,
  restMs: number = 30_000,
): Formed {
  const firstMs: Formed["firstMs"] = new Map();
  const cluster = new Cluster({
    digest: false,
    keepEvents: 64,
    ...setup,
    onEvent: (name, event, nowMs) => {
      if (!firstMs.has(event.kind)) firstMs.set(event.kind, nowMs);
      setup.onEvent?.(name, event, nowMs);
    },
  });
  cluster.add("m0");
  cluster.simulation.after(1, () => cluster.start(1, memberCount, 1_000));
  const isFormed = (): boolean => cluster.views.upCount === memberCount && cluster.views.allAgree;
  cluster.simulation.runUntil(isFormed, { withinMs: 3_600_000 });
  const formedMs = cluster.nowMs;
  cluster.simulation.runFor(restMs);
  return { cluster, formedMs, firstMs };
}

/**
 * Runs the simulation until only probe traffic remains. This can take a minute or more of virtual
 * time in a large cluster, because join broadcasts keep circulating.
 *
 * @param probeDatagrams - the number of datagrams that an idle member sends per second.
 */
export function runUntilQuiet({ simulation }: Cluster, probeDatagrams: number = 2): void {
  const seconds = 5;
  const quietCount = 1.01 * seconds * probeDatagrams * simulation.names.length;
  const sentCount = (): number => simulation.traffic().datagramsSent;
  for (let passedS = 0; passedS < 600; passedS += seconds) {
    const before = sentCount();
    simulation.runFor(seconds * 1_000);
    if (sentCount() - before <= quietCount) return;
  }
  throw new Error("the cluster does not become quiet");
}

/**
 * Crashes a member's machine and runs until all members have detected the failure. Returns the time
 * from the crash until the first suspicion (`suspectedMs`), until the member is first declared dead
 * (`deadMs`), and until all members know (`knownMs`).
 */
export function crash(
  { cluster, firstMs }: Formed,
  name: string,
): { readonly suspectedMs: number; readonly deadMs: number; readonly knownMs: number } {
  firstMs.clear();
  const crashMs = cluster.nowMs;
  cluster.crash(name, "machine");
  cluster.simulation.runUntil(() => cluster.views.allAgree, { withinMs: 300_000, everyMs: 20 });
  return {
    suspectedMs: (firstMs.get("member-suspected") ?? NaN) - crashMs,
    deadMs: (firstMs.get("member-left") ?? NaN) - crashMs,
    knownMs: cluster.nowMs - crashMs,
  };
}

export function mean(values: readonly number[]): number {
  return values.reduce((sum, value) => sum + value, 0) / Math.max(1, values.length);
}

export function secondsText(ms: number, digits: number = 1): string {
  return `${(ms / 1_000).toFixed(digits)} s`;
}
