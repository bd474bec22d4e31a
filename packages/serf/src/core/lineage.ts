/**
 * Which cluster this member belongs to, and since when that is one with others.
 *
 * A member that hears of an unknown run must decide: was I cut off from its events, or are they the past of another
 * cluster? So each cluster has a random id, and each run names the cluster in which it began. A new member takes the
 * id of the first one of ours that it meets. When two clusters meet, both note the moment, and take the lower id.
 * A partition changes no id.
 */
import { setBounded } from "./bounded-map.ts";
import { UNION_LIMIT, type LineageReport } from "../wire/run-codec.ts";

/** What a meeting has changed. `adopted`: this member was new. `united`: the other one's cluster was unknown. */
export type Meeting = "adopted" | "united" | "renamed" | "nothing";

/** The id of this member's cluster, and the moments at which it became one with others. */
export class Lineage {
  cluster: number;
  /** Whether this member has met none of ours, so that nobody else has its id. */
  isNew: boolean;
  /** For each cluster, the own one too: since when its events are ours. */
  #unions: Map<number, number>;

  constructor(cluster: number, origin: "new" | "restored") {
    this.cluster = cluster;
    this.isNew = origin === "new";
    this.#unions = new Map([[cluster, -Infinity]]);
  }

  /** Since when the events of a cluster are ours; `undefined` if it is unknown. */
  sinceMs(cluster: number): number | undefined {
    return this.#unions.get(cluster);
  }

  has(cluster: number): boolean {
    return this.#unions.has(cluster);
  }

  /** Whether another member knows no cluster that this one does not. */
  covers({ isNew, unions }: LineageReport): boolean {
    return isNew || unions.every(({ cluster }) => this.has(cluster));
  }

  /** Only a request says that this member is new: whoever gets an answer must have something to adopt. */
  report(role: "request" | "answer", nowMs: number): LineageReport {
    const unions = [...this.#unions].map(([cluster, ms]) => ({ cluster, ageMs: nowMs - ms }));
    return { cluster: this.cluster, isNew: this.isNew && role === "request", unions };
  }

  /**
   * @param metMs - the date of the union, if neither lineage has one.
   * @param provenMs - both members are known to have been in one cluster then, whatever their lineages say.
   */
  meet(other: LineageReport, metMs: number, nowMs: number, provenMs: number = Infinity): Meeting {
    const { isNew } = this;
    this.isNew = false;
    if (other.isNew) return "nothing";
    const theirs = unionsOf(other, nowMs);
    if (isNew) {
      this.cluster = other.cluster;
      this.#unions = theirs;
      return "adopted";
    }
    const unitedMs = this.#unitedMs(theirs);
    const dateMs = Math.min(provenMs, unitedMs === Infinity ? metMs : unitedMs);
    for (const [cluster, ms] of theirs) {
      this.#note(cluster, Math.min(Math.max(ms, dateMs), this.#unions.get(cluster) ?? Infinity));
    }
    const isRenamed = other.cluster < this.cluster;
    if (isRenamed) this.cluster = other.cluster;
    return unitedMs === Infinity ? "united" : isRenamed ? "renamed" : "nothing";
  }

  /**
   * Since when the events of a cluster are another member's. It may not have heard of a union yet, or only late.
   *
   * @returns a function of the cluster. One that both have forgotten counts as the other member's own.
   */
  sinceMsOf(other: LineageReport, nowMs: number): (cluster: number) => number {
    if (other.isNew) return () => -Infinity;
    const theirs = unionsOf(other, nowMs);
    const unitedMs = Math.min(nowMs, this.#unitedMs(theirs));
    return (given) => {
      const cluster = this.has(given) || theirs.has(given) ? given : other.cluster;
      const ourMs = Math.max(unitedMs, this.#unions.get(cluster) ?? nowMs);
      return Math.min(ourMs, theirs.get(cluster) ?? nowMs);
    };
  }

  /** We have been one since both were one with some cluster. */
  #unitedMs(theirs: ReadonlyMap<number, number>): number {
    let unitedMs = Infinity;
    for (const [cluster, ms] of theirs) {
      unitedMs = Math.min(unitedMs, Math.max(ms, this.#unions.get(cluster) ?? Infinity));
    }
    return unitedMs;
  }

  /** At the limit the cluster that was noted first is forgotten, unless it is the own one. */
  #note(cluster: number, sinceMs: number): void {
    const ownMs = this.#unions.get(this.cluster) ?? sinceMs;
    setBounded(this.#unions, cluster, sinceMs, UNION_LIMIT);
    if (!this.#unions.has(this.cluster)) setBounded(this.#unions, this.cluster, ownMs, UNION_LIMIT);
  }
}

function unionsOf({ unions }: LineageReport, nowMs: number): Map<number, number> {
  return new Map(unions.map(({ ageMs, cluster }) => [cluster, nowMs - ageMs]));
}
