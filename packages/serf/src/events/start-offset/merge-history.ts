/**
 * Tracks the cluster ID and its merge history.
 *
 * A member must deliver the events that it missed during a partition, but not the events that
 * another cluster sent before merging with this one. Each cluster therefore has a random ID, and
 * each session records the cluster in which it started. A new member adopts the first ID that it
 * receives. When two clusters merge, both record the time and use the lower ID. A partition does
 * not change the ID.
 */
import { setBounded } from "@x/support";
import { CLUSTER_LIMIT, type MergeHistoryReport } from "../../wire/session-codec.ts";

/**
 * The effect of merging a peer's merge history.
 *
 * - `adopted`: this member was new, and has copied the peer's merge history.
 * - `merged`: the two merge histories had no cluster in common.
 * - `renamed`: the merge histories overlapped, and this member has switched to the peer's lower ID.
 */
export type MergeResult = "adopted" | "merged" | "renamed" | "nothing";

export class MergeHistory {
  cluster: number;
  /**
   * Whether this member has never exchanged merge histories with a peer. If so, no peer knows its
   * cluster ID.
   */
  isNew: boolean;
  /**
   * For each cluster ID, when that cluster merged with this member's cluster. The time is
   * `-Infinity` for this member's original cluster.
   */
  #sinceMs: Map<number, number>;

  constructor(cluster: number, origin: "new" | "restored") {
    this.cluster = cluster;
    this.isNew = origin === "new";
    this.#sinceMs = new Map([[cluster, -Infinity]]);
  }

  /**
   * Returns when the given cluster merged with this member's cluster. The result is `-Infinity` for
   * this member's original cluster, and `undefined` for an unknown cluster.
   */
  sinceMs(cluster: number): number | undefined {
    return this.#sinceMs.get(cluster);
  }

  /** The ID of the cluster that has been part of this merge history for the longest time. */
  get oldestCluster(): number {
    const firstMs = Math.min(...this.#sinceMs.values());
    return [...this.#sinceMs].find(([, ms]) => ms === firstMs)?.[0] ?? this.cluster;
  }

  has(cluster: number): boolean {
    return this.#sinceMs.has(cluster);
  }

  /**
   * Whether this merge history contains every cluster in the peer's merge history. Always true for
   * a new peer, which will adopt this merge history.
   */
  covers({ isNew, clusters }: MergeHistoryReport): boolean {
    return isNew || clusters.every(({ cluster }) => this.has(cluster));
  }

  /**
   * Builds the merge history to send to a peer. If two new members meet, only one of them may adopt
   * the other's cluster ID, and a member never adopts the ID of a peer that sets `isNew`. The flag
   * is therefore set only in a request, so that the requester adopts the responder's ID.
   */
  report(role: "request" | "response", nowMs: number): MergeHistoryReport {
    const clusters = [...this.#sinceMs].map(([cluster, ms]) => ({ cluster, ageMs: nowMs - ms }));
    return { cluster: this.cluster, isNew: this.isNew && role === "request", clusters };
  }

  /**
   * Merges a peer's merge history, keeping the earliest known merge time for each cluster.
   *
   * @param newMergerMs - when the two clusters merged. Used only if the merge histories have no
   *   cluster in common, which means that this merge is new.
   * @param knownTogetherMs - a time at which both members are known to have been in the same
   *   cluster. The merge is dated no later than this. `-Infinity` applies only to a new merge.
   */
  merge(
    other: MergeHistoryReport,
    newMergerMs: number,
    nowMs: number,
    knownTogetherMs: number = Infinity,
  ): MergeResult {
    const { isNew } = this;
    this.isNew = false;
    if (other.isNew) return "nothing";
    const theirs = mergeTimesOf(other, nowMs);
    if (isNew) {
      this.cluster = other.cluster;
      this.#sinceMs = theirs;
      return "adopted";
    }
    const earlierMergerMs = this.#mergedMs(theirs);
    // A restarted member cannot date its join, and must not erase the time of a known merge.
    const isUndated = knownTogetherMs === -Infinity && earlierMergerMs < Infinity;
    const dateMs = Math.min(
      isUndated ? Infinity : knownTogetherMs,
      earlierMergerMs === Infinity ? newMergerMs : earlierMergerMs,
    );
    for (const [cluster, ms] of theirs) {
      this.#recordCluster(
        cluster,
        Math.min(Math.max(ms, dateMs), this.#sinceMs.get(cluster) ?? Infinity),
      );
    }
    const isRenamed = other.cluster < this.cluster;
    if (isRenamed) this.cluster = other.cluster;
    return earlierMergerMs === Infinity ? "merged" : isRenamed ? "renamed" : "nothing";
  }

  /**
   * Predicts the merge times that a peer will record after it receives this merge history. The
   * returned function takes a cluster ID, and returns when that cluster merged with the peer's
   * cluster. An ID that is in neither merge history stands for the peer's current cluster.
   */
  sinceMsOf(other: MergeHistoryReport, nowMs: number): (cluster: number) => number {
    if (other.isNew) return () => -Infinity;
    const theirs = mergeTimesOf(other, nowMs);
    const mergedMs = Math.min(nowMs, this.#mergedMs(theirs));
    return (given) => {
      const cluster = this.has(given) || theirs.has(given) ? given : other.cluster;
      const ourMs = Math.max(mergedMs, this.#sinceMs.get(cluster) ?? nowMs);
      return Math.min(ourMs, theirs.get(cluster) ?? nowMs);
    };
  }

  /** When the two merge histories first had a cluster in common; Infinity if they have none. */
  #mergedMs(theirs: ReadonlyMap<number, number>): number {
    let mergedMs = Infinity;
    for (const [cluster, ms] of theirs) {
      mergedMs = Math.min(mergedMs, Math.max(ms, this.#sinceMs.get(cluster) ?? Infinity));
    }
    return mergedMs;
  }

  /** Records a merge time. At the limit, evicts the oldest entry other than the current cluster. */
  #recordCluster(cluster: number, sinceMs: number): void {
    const ownMs = this.#sinceMs.get(this.cluster) ?? sinceMs;
    setBounded(this.#sinceMs, cluster, sinceMs, CLUSTER_LIMIT);
    if (!this.#sinceMs.has(this.cluster))
      setBounded(this.#sinceMs, this.cluster, ownMs, CLUSTER_LIMIT);
  }
}

function mergeTimesOf({ clusters }: MergeHistoryReport, nowMs: number): Map<number, number> {
  return new Map(clusters.map(({ ageMs, cluster }) => [cluster, nowMs - ageMs]));
}
