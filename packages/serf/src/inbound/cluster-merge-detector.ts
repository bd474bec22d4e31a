/**
 * Detects from a push/pull state that two clusters have merged, which is usually an accident.
 *
 * Deviation: HashiCorp Serf merges clusters silently.
 */
import type { RecoveredState, SerfContext } from "../serf-context.ts";
import type { PushPullStateMessage } from "../wire/message.ts";

/**
 * Merges within this time of startup are normal: a cluster that starts or restarts may briefly form
 * separate groups.
 */
const FORMATION_GRACE_MS = 30_000;
/** The minimum number of members on each side of a merge. With fewer, it is an ordinary join. */
const MIN_CLUSTER_SIZE = 2;

/** Emits the `clusters-merged` report. */
export class ClusterMergeDetector {
  readonly #context: SerfContext;
  /**
   * The clusters that this member has met shortly after a restart. `own` is set once it meets the
   * cluster in its snapshot. `foreign` holds the member names of any other cluster that it meets.
   * If both are set, this member has merged the two clusters.
   */
  #seenSinceRestart: { own?: true; foreign?: readonly string[] } | undefined = {};

  constructor(context: SerfContext) {
    this.#context = context;
  }

  /** Checks a push/pull state. Must be called after SWIM has merged the peer's member list. */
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

  /**
   * Reports a merge if the peer's state omits the local member and lists several live members, at
   * least one of which is new.
   */
  #observeEstablished(state: PushPullStateMessage, nowMs: number): void {
    const { name, registry } = this.#context;
    const isRecent = (seenMs = -Infinity): boolean => nowMs - seenMs < FORMATION_GRACE_MS;
    if (!isRecent(registry.lastAddedMs)) return;
    const listed = listedNames(state);
    if (listed.includes(name)) return;
    const names = this.#liveAmong(listed);
    const ownCount = registry.presentCount - names.length;
    if (Math.min(names.length, ownCount) < MIN_CLUSTER_SIZE) return;
    // Require a new member, because known members that restarted together also omit the local
    // member from their state.
    if (!names.some((other) => isRecent(registry.find(other)?.firstSeenMs))) return;
    this.#context.report({ kind: "clusters-merged", names, ownCount });
  }

  /**
   * Detects a merge that this member causes by restarting with a snapshot from another cluster. For
   * example, a machine is moved to a new cluster but keeps its snapshot, so it joins both the old
   * and the new cluster. Only this member can detect the merge, because each cluster just sees one
   * member join.
   *
   * A peer belongs to a different cluster if its state lists neither the snapshot's cluster ID nor
   * any live member from the snapshot.
   */
  #observeRestarted(state: PushPullStateMessage, { alive, cluster, failed }: RecoveredState): void {
    const seen = this.#seenSinceRestart;
    if (seen === undefined || alive.size + failed.size === 0) return;
    const isSaved = (name: string): boolean => alive.has(name) || failed.has(name);
    const listed = listedNames(state).filter((name) => name !== this.#context.name);
    const live = this.#liveAmong(listed);
    const hasOwnId = state.eventSync?.mergeHistory.clusters.some(
      (each) => each.cluster === cluster,
    );
    if (live.some(isSaved)) seen.own = true;
    else if (hasOwnId !== true && live.length >= MIN_CLUSTER_SIZE) seen.foreign ??= live;
    if (seen.own === undefined || seen.foreign === undefined) return;
    this.#seenSinceRestart = undefined;
    const ownCount = this.#context.registry.presentCount - seen.foreign.length;
    this.#context.report({ kind: "clusters-merged", names: seen.foreign, ownCount });
  }

  /** Keeps only live members, since a push/pull state also lists failed and left members. */
  #liveAmong(names: readonly string[]): readonly string[] {
    return names.filter((name) => this.#context.registry.find(name)?.status === "alive");
  }
}

function listedNames({ statusTimes }: PushPullStateMessage): readonly string[] {
  return Array.from(statusTimes ?? [], ([name]) => name);
}
