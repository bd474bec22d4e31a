/**
 * Tracks *join times*. A member delivers only events sent after it joined (see `README.md`).
 *
 * A new member joins at its first push/pull. A restart from a snapshot is not a new join. When two
 * clusters merge, each member joins the other cluster at the merge time (`cluster-lineage.ts`).
 *
 * Each join has a timestamp and a Lamport time. The Lamport time is the fallback for sessions that
 * have no timestamps.
 */
import type { LineageMergeResult } from "./cluster-lineage.ts";
import { setBounded } from "../../core/bounded-map.ts";
import { nameHash } from "../../core/random-id.ts";
import type { SerfContext } from "../../serf-context.ts";
import type { LamportTime } from "../../serf-event.ts";
import type { PushPullStateMessage } from "../../wire/message.ts";
import type { LineageReport } from "../../wire/session-codec.ts";
import { judgeSettling, receivedAllSessions } from "./settling-rules.ts";

/** How many members from the lists of plain seeds are remembered. */
const SEED_MEMBER_LIMIT = 65_536;

/** What is known about the member whose lineage has come. */
export interface PeerInfo {
  readonly name: string;
  /** Since when both have listed each other, and so have been in one cluster. */
  readonly sinceMs: number;
  /** Whether it also names all its runs, as the answer to a join does. */
  readonly namesRuns: boolean;
}

/** When this member has arrived, by date and by Lamport time. */
export class JoinTimes {
  readonly #context: SerfContext;
  /** The event clock at the arrival in its own cluster. */
  #firstJoinLamportTime: LamportTime | undefined;
  /** The event clock at its latest arrival, which may be a merger. */
  #latestJoinLamportTime: LamportTime = 0n;
  /** If it has started from a snapshot: when, and the Lamport time of the last event in there. */
  #restart: { readonly atMs: number; readonly savedTime: LamportTime } | undefined;
  /** Whether it has met a member that its snapshot names. */
  #hasMetSavedMember = false;
  /** When it last heard of a cluster whose runs it may not know; `undefined` if it is settled. */
  #unsettledSinceMs: number | undefined;
  /** By `nameHash`: since when a member that a plain seed has listed is in one cluster with this one, until both have spoken. */
  readonly #listedBySeed = new Map<number, number>();

  constructor(context: SerfContext) {
    this.#context = context;
  }

  /** The date of the arrival in its own cluster; -Infinity after a restart. */
  get atMs(): number {
    const { environment, firstSync, nowMs } = this.#context;
    const isRestart = this.#hasMetSavedMember || environment.recovered?.cluster !== undefined;
    return isRestart ? -Infinity : (firstSync.atMs ?? nowMs);
  }

  /** The date of the arrival in any cluster; now, if it has not heard of that one. */
  sinceMs(cluster: number): number {
    const { lineage, nowMs } = this.#context;
    return Math.max(this.atMs, lineage.sinceMs(cluster) ?? nowMs);
  }

  /** The event clock at the arrival in a cluster. All events from before the arrival have lower times. */
  lamportTimeIn(cluster: number): LamportTime {
    const isOwn = this.#context.lineage.sinceMs(cluster) === -Infinity;
    return isOwn
      ? (this.#firstJoinLamportTime ?? this.#latestJoinLamportTime)
      : this.#latestJoinLamportTime;
  }

  /** An event with this Lamport time or a higher one was sent after the latest arrival, and after the restart. */
  get firstNewTime(): LamportTime {
    const savedTime = this.#restart?.savedTime ?? -1n;
    return savedTime < this.#latestJoinLamportTime ? this.#latestJoinLamportTime : savedTime + 1n;
  }

  /**
   * Whether this member knows the runs of every cluster that it has heard of. Until then its snapshot keeps the old
   * cluster's id: with the new one, a restart would take the other side's past for events that it has missed.
   */
  get isSettled(): boolean {
    return this.#unsettledSinceMs === undefined;
  }

  /** Continues from a snapshot. @param savedTime - the Lamport time of its last event. */
  restore(savedTime: LamportTime, nowMs: number): void {
    const { arrivalTime = savedTime, cluster } = this.#context.environment.recovered ?? {};
    this.#restart = { atMs: nowMs, savedTime };
    this.#latestJoinLamportTime = (cluster === undefined ? savedTime : arrivalTime) + 1n;
    // Without a cluster the snapshot may be empty, and then the first arrival is still to come.
    if (cluster !== undefined) this.#firstJoinLamportTime = this.#latestJoinLamportTime;
  }

  /**
   * Where a member stood in a run that has no position in its snapshot. Only two kinds of snapshot need this, and neither
   * has a cluster's id:
   *
   * - HashiCorp's agent and our first releases write no positions. The member has had all events up to the saved time.
   * - A member that stopped before it was settled has written a position for each run that it knew. So it has had no
   *   event of any other run, and gets those after its arrival.
   *
   * @param beganMs - when the run began. Nothing was saved about one that is younger than the restart.
   * @returns the Lamport time up to which the run's events are old; `undefined` if the snapshot is no such one.
   */
  savedTimeFor(beganMs: number = -Infinity): LamportTime | undefined {
    const { arrivalTime, cluster, runs } = this.#context.environment.recovered ?? {};
    const restart = this.#hasMetSavedMember && cluster === undefined ? this.#restart : undefined;
    if (restart === undefined || beganMs >= restart.atMs) return undefined;
    return runs === undefined ? restart.savedTime : (arrivalTime ?? restart.savedTime);
  }

  /** Looks whether a state comes from the cluster of the snapshot: by its id, or else by the names of its members. */
  recogniseSnapshotCluster({ standing, statusTimes }: PushPullStateMessage): boolean {
    const { environment, usesEventIds, name: self } = this.#context;
    if (environment.recovered === undefined) return false;
    const { alive, cluster, failed } = environment.recovered;
    if (usesEventIds && cluster !== undefined && standing !== undefined) {
      return standing.lineage.clusters.some((one) => one.cluster === cluster);
    }
    for (const [name] of statusTimes ?? []) {
      if (name === self || !(alive.has(name) || failed.has(name))) continue;
      this.#hasMetSavedMember = true;
      return true;
    }
    return false;
  }

  /** This member arrives now, at this event clock. The snapshot keeps it, so that a restart brings no earlier events. */
  recordJoin(clockTime: LamportTime): void {
    const { snapshot } = this.#context;
    this.#firstJoinLamportTime ??= clockTime;
    if (clockTime > this.#latestJoinLamportTime) this.#latestJoinLamportTime = clockTime;
    if (this.#latestJoinLamportTime > 0n) snapshot?.recordArrival(this.#latestJoinLamportTime - 1n);
  }

  /**
   * Takes the state of a plain member through which this one has entered a cluster. That has no cluster's id, so during
   * a cut this member may keep another id than the rest. But the state lists the members, and when it meets one of them
   * later, their merger gets the date of the entry.
   */
  noteStandardSeed({ leftMembers, statusTimes }: PushPullStateMessage, enteredMs: number): void {
    for (const [name] of statusTimes ?? []) {
      const hash = nameHash(name);
      setBounded(
        this.#listedBySeed,
        hash,
        this.#listedBySeed.get(hash) ?? enteredMs,
        SEED_MEMBER_LIMIT,
      );
    }
    for (const name of leftMembers ?? []) this.#listedBySeed.delete(nameHash(name));
  }

  /** Takes the lineage of another member. */
  mergePeerLineage(
    other: LineageReport,
    { name, namesRuns, sinceMs }: PeerInfo,
    nowMs: number,
  ): LineageMergeResult {
    const { clocks, lineage, snapshot } = this.#context;
    const knewAllClusters = lineage.covers(other);
    const togetherMs = this.#listedBySeed.get(nameHash(name));
    this.#listedBySeed.delete(nameHash(name));
    const mergeResult = lineage.merge(other, sinceMs, nowMs, togetherMs);
    const settling = judgeSettling({
      knewAllClusters,
      hasAllSessions: receivedAllSessions(mergeResult, { ...other, listsSessions: namesRuns }),
      unsettledForMs: nowMs - (this.#unsettledSinceMs ?? nowMs),
    });
    if (settling === "restart") this.#unsettledSinceMs = nowMs;
    else if (settling === "finish") {
      this.#unsettledSinceMs = undefined;
      this.recordJoin(clocks.event.time);
    }
    if (this.isSettled) snapshot?.recordCluster(lineage.cluster);
    return mergeResult;
  }
}
