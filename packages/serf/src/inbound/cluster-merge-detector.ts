/**
 * Detects from a push/pull state that two clusters have merged, which is usually an accident.
 *
 * Deviation: HashiCorp Serf merges clusters silently.
 */
import type { RecoveredState, SerfContext } from "../serf-context.ts";
import type { PushPullStateMessage } from "../wire/message.ts";

/** A cluster that starts or restarts may form islands that find each other within this time. That is no merge. */
const FORMATION_GRACE_MS = 30_000;
/** A single member that joins is not a cluster. */
const MIN_CLUSTER_SIZE = 2;

/** Raises the report `clusters-merged`. */
export class ClusterMergeDetector {
  readonly #context: SerfContext;
  /** What this member has met just after a restart: the cluster of its snapshot, and the members of another one. */
  #seenSinceRestart: { own?: true; foreign?: readonly string[] } | undefined = {};

  constructor(context: SerfContext) {
    this.#context = context;
  }

  /** Call it after SWIM has merged the members that came with the state. */
  observe(state: PushPullStateMessage, nowMs: number): void {
    const { environment, name, registry } = this.#context;
    const startedMs = registry.find(name)?.changedAtMs ?? nowMs;
    if (nowMs - startedMs >= FORMATION_GRACE_MS) {
      this.#seenSinceRestart = undefined;
      this.#observeEstablished(state, nowMs);
    } else if (environment.recovered !== undefined) {
      this.#observeRestarted(state, environment.recovered);
    }
  }

  /** The state of another cluster lists several live members, including new ones, but not this member. */
  #observeEstablished(state: PushPullStateMessage, nowMs: number): void {
    const { name, registry } = this.#context;
    const isRecent = (metMs = -Infinity): boolean => nowMs - metMs < FORMATION_GRACE_MS;
    if (!isRecent(registry.lastAddedMs)) return;
    const listed = listedNames(state);
    if (listed.includes(name)) return;
    const names = this.#liveAmong(listed);
    const ownCount = registry.presentCount - names.length;
    if (Math.min(names.length, ownCount) < MIN_CLUSTER_SIZE) return;
    // Members of this cluster that have restarted together do not list this member either.
    if (!names.some((other) => isRecent(registry.find(other)?.firstSeenMs))) return;
    this.#context.report({ kind: "clusters-merged", names, ownCount });
  }

  /**
   * A machine that was moved with its snapshot joins both its old and its new cluster, and each of them sees only one
   * member arrive. Unlike an island of the old cluster, the new one shares no live member and no cluster ID with the snapshot.
   */
  #observeRestarted(state: PushPullStateMessage, { alive, cluster, failed }: RecoveredState): void {
    const met = this.#seenSinceRestart;
    if (met === undefined || alive.size + failed.size === 0) return;
    const isSaved = (name: string): boolean => alive.has(name) || failed.has(name);
    const listed = listedNames(state).filter((name) => name !== this.#context.name);
    const live = this.#liveAmong(listed);
    const hasOwnId = state.standing?.lineage.clusters.some((each) => each.cluster === cluster);
    if (live.some(isSaved)) met.own = true;
    else if (hasOwnId !== true && live.length >= MIN_CLUSTER_SIZE) met.foreign ??= live;
    if (met.own === undefined || met.foreign === undefined) return;
    this.#seenSinceRestart = undefined;
    const ownCount = this.#context.registry.presentCount - met.foreign.length;
    this.#context.report({ kind: "clusters-merged", names: met.foreign, ownCount });
  }

  /** A state also lists members that have failed or left. */
  #liveAmong(names: readonly string[]): readonly string[] {
    return names.filter((name) => this.#context.registry.find(name)?.status === "alive");
  }
}

function listedNames({ statusTimes }: PushPullStateMessage): readonly string[] {
  return Array.from(statusTimes ?? [], ([name]) => name);
}
