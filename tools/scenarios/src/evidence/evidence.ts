/** What all measurements of the papers share. */
import { Cluster, type ClusterSetup, type CoreEvent } from "../cluster.ts";

/** A cluster in which all members know each other. */
export interface Formed {
  readonly cluster: Cluster;
  /** When all members knew each other. */
  readonly formedMs: number;
  /** When each kind of event occurred for the first time. Clear it to begin anew. */
  readonly firstMs: Map<CoreEvent["kind"], number>;
}

/** @param restMs - how long the cluster runs on after all members know each other. */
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
 * Runs until no news is left. In a large cluster the news of the joins goes around for a minute or more.
 *
 * @param probeDatagrams - what each member sends per second without any news.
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

/** Ends a machine. @returns after how many ms it is suspected, declared dead, and known to all as dead. */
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
