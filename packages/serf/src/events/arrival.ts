/**
 * Since when the events of a cluster are meant for this member.
 *
 * A newcomer arrives at its first meeting. A restart from a snapshot is no new arrival in that snapshot's cluster,
 * however the member finds the others. When two clusters become one, each arrives in the other (`core/lineage.ts`).
 *
 * After such a union a member needs a moment to learn of all the other side's runs. Until then it is not *settled*,
 * and its snapshot keeps the old cluster: with the new one, a restart would take the other side's past for its own.
 */
import type { Meeting } from "../core/lineage.ts";
import { nameHash } from "../core/random-id.ts";
import type { SerfContext } from "../serf-context.ts";
import type { LamportTime } from "../serf-event.ts";
import type { PushPullStateMessage } from "../wire/message.ts";
import type { LineageReport } from "../wire/run-codec.ts";

/** So long after it has heard of another cluster, a member that is in touch with others knows that cluster's runs. */
export const SETTLE_MS = 30_000;

/** What is known about the member whose lineage has come. */
export interface Acquaintance {
  readonly name: string;
  /** Since when both have listed each other, and so have been in one cluster. */
  readonly sinceMs: number;
  /** Whether it also names all its runs, as the answer to a join does. */
  readonly namesRuns: boolean;
}

/** When this member has arrived in its cluster, by the clock and by Lamport time. */
export class Arrival {
  readonly #context: SerfContext;
  /** The event clock at its first arrival, and at its latest one. */
  #firstTime: LamportTime | undefined;
  #time: LamportTime = 0n;
  #savedTime: LamportTime | undefined;
  #startMs = -Infinity;
  /** Whether it has found the cluster of its snapshot again. */
  #isBack = false;
  /** When it last heard of a cluster whose runs it may not know; `undefined` if it is settled. */
  #unsettledMs: number | undefined;
  /** The `nameHash` of the members that a plain seed has named, until this member has spoken with them. */
  readonly #fellows = new Set<number>();

  constructor(context: SerfContext) {
    this.#context = context;
  }

  /** From when on the events of its own cluster are meant for this member. */
  get atMs(): number {
    const { environment, firstMeeting, nowMs } = this.#context;
    const isRestart = this.#isBack || environment.recovered?.cluster !== undefined;
    return isRestart ? -Infinity : (firstMeeting.atMs ?? nowMs);
  }

  /** From when on the events of any cluster are meant for it, as far as it knows now. */
  sinceMs(cluster: number): number {
    const { lineage, nowMs } = this.#context;
    return Math.max(this.atMs, lineage.sinceMs(cluster) ?? nowMs);
  }

  /** The members of a cluster had seen no event with this or a later time when this member arrived there. */
  timeIn(cluster: number): LamportTime {
    const isOwn = this.#context.lineage.sinceMs(cluster) === -Infinity;
    return isOwn ? (this.#firstTime ?? this.#time) : this.#time;
  }

  /** Later than all that it knows to be from before any arrival, or from before its restart. */
  get freshTime(): LamportTime {
    const savedTime = this.#savedTime ?? -1n;
    return savedTime < this.#time ? this.#time : savedTime + 1n;
  }

  get isSettled(): boolean {
    return this.#unsettledMs === undefined;
  }

  /** @param savedTime - the time of the last event in the snapshot. It stands for an arrival that is not there. */
  restore(savedTime: LamportTime, nowMs: number): void {
    const { arrivalTime = savedTime, cluster } = this.#context.environment.recovered ?? {};
    this.#savedTime = savedTime;
    this.#time = (cluster === undefined ? savedTime : arrivalTime) + 1n;
    // A snapshot may be empty, and then the first arrival is still to come.
    if (cluster !== undefined) this.#firstTime = this.#time;
    this.#startMs = nowMs;
  }

  /**
   * HashiCorp's agent and our first releases write no positions of runs into a snapshot. A member that had not
   * settled has saved positions and its arrival, but no cluster: of a run without a position it has got nothing since.
   *
   * @returns the saved time, if only that says where this member stood in a run which began at this moment.
   */
  savedTimeFor(beganMs: number = -Infinity): LamportTime | undefined {
    const { arrivalTime, cluster, runs } = this.#context.environment.recovered ?? {};
    if (!this.#isBack || cluster !== undefined || beganMs >= this.#startMs) return undefined;
    return runs === undefined ? this.#savedTime : (arrivalTime ?? this.#savedTime);
  }

  /** Looks whether a state comes from the cluster of the snapshot. */
  recognise({ standing, statusTimes }: PushPullStateMessage): boolean {
    const { environment, isNumbering, name: self } = this.#context;
    if (environment.recovered === undefined) return false;
    const { alive, cluster, failed } = environment.recovered;
    if (isNumbering && cluster !== undefined && standing !== undefined) {
      return standing.lineage.unions.some((one) => one.cluster === cluster);
    }
    for (const [name] of statusTimes ?? []) {
      if (name !== self && (alive.has(name) || failed.has(name))) return (this.#isBack = true);
    }
    return false;
  }

  /** This member has come into a cluster with this event clock. A restart must not bring the earlier events either. */
  enter(clockTime: LamportTime): void {
    this.#firstTime ??= clockTime;
    if (clockTime > this.#time) this.#time = clockTime;
    if (this.#time > 0n) this.#context.environment.snapshot?.recordArrival?.(this.#time - 1n);
  }

  /**
   * Takes the first state, if a plain member has written it. That cannot name its cluster, so during a cut this member
   * may take a new id. But the state names the members, also those out of reach, and to meet one is no merger.
   */
  noteFellows({ leftMembers, statusTimes }: PushPullStateMessage): void {
    for (const [name] of statusTimes ?? []) this.#fellows.add(nameHash(name));
    for (const name of leftMembers ?? []) this.#fellows.delete(nameHash(name));
  }

  /** Takes the lineage of another member. */
  meet(other: LineageReport, { name, namesRuns, sinceMs }: Acquaintance, nowMs: number): Meeting {
    const { clocks, environment, lineage } = this.#context;
    const knewAll = lineage.covers(other);
    const provenMs = this.#fellows.delete(nameHash(name)) ? this.atMs : Infinity;
    const meeting = lineage.meet(other, sinceMs, nowMs, provenMs);
    const isToldAll =
      meeting === "adopted" && namesRuns && other.unions.every(({ ageMs }) => ageMs > SETTLE_MS);
    if (!knewAll && !isToldAll) this.#unsettledMs = nowMs;
    else if (nowMs - (this.#unsettledMs ?? nowMs) > SETTLE_MS) {
      this.#unsettledMs = undefined;
      this.enter(clocks.event.time);
    }
    if (this.isSettled) environment.snapshot?.recordCluster?.(lineage.cluster);
    return meeting;
  }
}
