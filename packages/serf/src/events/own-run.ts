/**
 * This member's own run: gives each own event its serial, and knows which ones another member has.
 *
 * A member may send events *before its join*: it was told where to join, and has not reached that cluster yet. These
 * would be older than the join, so nobody there would get them. Therefore they get the date of the join. If other
 * members have reached this one meanwhile, that holds only for the events of the last 60 s.
 */
import { FETCHED_MS, HISTORY_MS, LISTED_MS } from "../core/event-ages.ts";
import { nameHash, randomId } from "../core/random-id.ts";
import type { SerfContext } from "../serf-context.ts";
import { NUMBER_SPAN, type RunReport, type Serial } from "../wire/run-codec.ts";
import { Run } from "./run.ts";
import { type Runs } from "./runs.ts";

/**
 * After this silence a new run begins, before others retire the old one. None of the old events is fetched any more
 * by then, so none can come after a new one.
 */
export const SILENCE_MS: number = (FETCHED_MS + LISTED_MS) / 2;
/** A member that has known others for this long is in a cluster with them, even if its seeds never answer. */
export const JOINING_MS: number = 10 * 60_000;

/** In a stream, one event in this time names the sender. The others save its five bytes. */
const NAMING_MS = 100;

/** Numbers this member's events, and follows their way to another member. */
export class OwnRun {
  /** Whether this member was told where to join, and has not reached that cluster. */
  isJoining = false;
  readonly #context: SerfContext;
  readonly #runs: Runs;
  readonly #sender: number;
  #run: Run | undefined;
  #number = 0;
  #namedMs = -Infinity;
  /** Another member has all events before this number. */
  #confirmed = 0;
  /** How many of the later events a newcomer has, which lacks those in between. */
  #laterCount = 0;

  constructor(context: SerfContext, runs: Runs) {
    this.#context = context;
    this.#runs = runs;
    this.#sender = nameHash(context.name);
  }

  /** `undefined` until the first event. */
  get run(): Run | undefined {
    return this.#run;
  }

  /** How many own events no other member is known to have. */
  get unconfirmedCount(): number {
    return (this.#run?.window.end ?? 0) - this.#confirmed - this.#laterCount;
  }

  /** Whether an event of this moment is one before the join. */
  isBeforeJoin(nowMs: number): boolean {
    return this.isJoining && nowMs - (this.#context.firstMeeting.atMs ?? nowMs) < JOINING_MS;
  }

  /** A new run also begins if a faulty member has used our numbers. */
  nextSerial(nowMs: number): Serial {
    const { firstMeeting, lineage, queues, registry } = this.#context;
    let run = this.#run;
    this.#number += 1;
    const isSilent = run && nowMs - run.dates.lastMs > SILENCE_MS && !queues.isAlone;
    if (run?.window.end !== this.#number || this.#number === NUMBER_SPAN || isSilent) {
      run = this.#begin(nowMs);
    }
    // When all others have left, nobody waits for the event.
    if (queues.isAlone && registry.failed.size === 0 && firstMeeting.atMs !== undefined) {
      this.#confirmed = this.#number + 1;
      this.#laterCount = 0;
    }
    // Nobody would know the cluster of a member that has met only plain ones.
    const namesCluster = this.#number === 1 && (!lineage.isNew || queues.isAlone);
    const isBeforeJoin = this.isBeforeJoin(nowMs);
    if (this.#number > 1 && !isBeforeJoin && nowMs - this.#namedMs < NAMING_MS)
      return { run: run.id, number: this.#number };
    this.#namedMs = nowMs;
    return {
      run: run.id,
      number: this.#number,
      sender: this.#sender,
      ...(namesCluster && { originCluster: lineage.cluster }),
      ...(isBeforeJoin && { isBeforeJoin }),
    };
  }

  /** At the first meeting: what this member has sent so far counts as sent now. */
  redateAll(nowMs: number): void {
    this.#redate(-Infinity, nowMs);
  }

  /** This member has met a further cluster, which may be the one that it looks for. */
  noteOtherCluster(nowMs: number): void {
    if (this.isBeforeJoin(nowMs)) this.#redate(nowMs - HISTORY_MS, nowMs);
  }

  /** This member has reached the cluster that it was told to join. */
  arrive(nowMs: number): void {
    const wasBeforeJoin = this.isBeforeJoin(nowMs);
    this.isJoining = false;
    if (wasBeforeJoin) this.#redate(nowMs - HISTORY_MS, nowMs);
  }

  /** Nobody waits for the events so far. */
  confirmAll(): void {
    this.#confirmed = this.#run?.window.end ?? 0;
    this.#laterCount = 0;
  }

  /**
   * Takes another member's report on the own run. That member has the events from `first` to before `next`. Those
   * before `first` stay unconfirmed, unless they are too old for everybody.
   */
  confirm({ first, id, next }: RunReport, nowMs: number): void {
    if (id !== this.#run?.id) return;
    const skippedMs = this.#run.event(first - 1)?.receivedMs ?? -Infinity;
    if (first > this.#confirmed && nowMs - skippedMs < HISTORY_MS) {
      this.#laterCount = Math.max(this.#laterCount, next - first);
    } else if (next > this.#confirmed) {
      this.#confirmed = next;
      this.#laterCount = 0;
    }
  }

  #begin(nowMs: number): Run {
    const context = this.#context;
    const id = randomId(context.name, () => context.random());
    const run = (this.#run = new Run(id, nowMs));
    run.learnOrigin(context.lineage.cluster, nowMs);
    run.begin({ state: "following", number: 1 });
    this.#runs.list(run, nowMs);
    this.#number = this.#confirmed = 1;
    this.#laterCount = 0;
    return run;
  }

  #redate(afterMs: number, nowMs: number): void {
    if (this.#run === undefined) return;
    for (const event of this.#run.redate(afterMs, nowMs)) {
      if (event.serial && !this.isJoining) event.serial = { ...event.serial, isBeforeJoin: false };
    }
    this.#runs.list(this.#run, nowMs);
  }
}
