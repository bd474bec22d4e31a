/**
 * Tracks the cluster ID and its merge history, called the *lineage*.
 *
 * A member must distinguish events missed in a partition from another cluster's history. Each
 * cluster therefore has a random ID, and each session records the cluster in which it started. A
 * new member adopts the first ID that it receives. When two clusters merge, both record the time
 * and use the lower ID. A partition does not change the ID.
 */
import { setBounded } from "../../core/bounded-map.ts";
import { CLUSTER_LIMIT, type LineageReport } from "../../wire/session-codec.ts";

/**
 * What a meeting with another member has changed.
 *
 * - `adopted`: this member was new, and has taken the other's lineage.
 * - `merged`: the two had no cluster in common.
 * - `renamed`: they had one, and this member has taken the other's lower id.
 */
export type LineageMergeResult = "adopted" | "merged" | "renamed" | "nothing";

/** The id of this member's cluster, and the moments at which it became one with others. */
export class ClusterLineage {
  cluster: number;
  /** Whether this member has met none of ours, so that nobody else has its id. */
  isNew: boolean;
  /** For each cluster: the date of our merger with it, or -Infinity for the one in which we began. */
  #sinceMs: Map<number, number>;

  constructor(cluster: number, origin: "new" | "restored") {
    this.cluster = cluster;
    this.isNew = origin === "new";
    this.#sinceMs = new Map([[cluster, -Infinity]]);
  }

  /** Since when the events of a cluster are ours; `undefined` if it is unknown. */
  sinceMs(cluster: number): number | undefined {
    return this.#sinceMs.get(cluster);
  }

  /** The cluster whose events have been ours for the longest time. */
  get oldestCluster(): number {
    const firstMs = Math.min(...this.#sinceMs.values());
    return [...this.#sinceMs].find(([, ms]) => ms === firstMs)?.[0] ?? this.cluster;
  }

  has(cluster: number): boolean {
    return this.#sinceMs.has(cluster);
  }

  /** Whether another member knows no cluster that this one does not. */
  covers({ isNew, clusters }: LineageReport): boolean {
    return isNew || clusters.every(({ cluster }) => this.has(cluster));
  }

  /** Only a request says that this member is new: whoever gets an answer must have something to adopt. */
  report(role: "request" | "answer", nowMs: number): LineageReport {
    const clusters = [...this.#sinceMs].map(([cluster, ms]) => ({ cluster, ageMs: nowMs - ms }));
    return { cluster: this.cluster, isNew: this.isNew && role === "request", clusters };
  }

  /**
   * Takes the clusters of another member. Each gets the earliest date at which we are known to have been one with it.
   *
   * @param newMergerMs - the date of the merger, if neither lineage has one.
   * @param knownTogetherMs - both members are known to have been in one cluster then, whatever their lineages say.
   */
  merge(
    other: LineageReport,
    newMergerMs: number,
    nowMs: number,
    knownTogetherMs: number = Infinity,
  ): LineageMergeResult {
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
    const dateMs = Math.min(
      knownTogetherMs,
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
   * As `sinceMs`, for another member: what its lineage will say once it has met ours.
   *
   * @returns a function of the cluster. One that both have forgotten counts as the other member's own.
   */
  sinceMsOf(other: LineageReport, nowMs: number): (cluster: number) => number {
    if (other.isNew) return () => -Infinity;
    const theirs = mergeTimesOf(other, nowMs);
    const mergedMs = Math.min(nowMs, this.#mergedMs(theirs));
    return (given) => {
      const cluster = this.has(given) || theirs.has(given) ? given : other.cluster;
      const ourMs = Math.max(mergedMs, this.#sinceMs.get(cluster) ?? nowMs);
      return Math.min(ourMs, theirs.get(cluster) ?? nowMs);
    };
  }

  /** When the two lineages first had a cluster in common; Infinity if they have none. */
  #mergedMs(theirs: ReadonlyMap<number, number>): number {
    let mergedMs = Infinity;
    for (const [cluster, ms] of theirs) {
      mergedMs = Math.min(mergedMs, Math.max(ms, this.#sinceMs.get(cluster) ?? Infinity));
    }
    return mergedMs;
  }

  /** At the limit the cluster that was noted first is forgotten, unless it is the own one. */
  #recordCluster(cluster: number, sinceMs: number): void {
    const ownMs = this.#sinceMs.get(this.cluster) ?? sinceMs;
    setBounded(this.#sinceMs, cluster, sinceMs, CLUSTER_LIMIT);
    if (!this.#sinceMs.has(this.cluster))
      setBounded(this.#sinceMs, this.cluster, ownMs, CLUSTER_LIMIT);
  }
}

function mergeTimesOf({ clusters }: LineageReport, nowMs: number): Map<number, number> {
  return new Map(clusters.map(({ ageMs, cluster }) => [cluster, nowMs - ageMs]));
}
