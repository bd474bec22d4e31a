/**
 * A *run* is one life of a sender. It has a random id, and numbers its events from 1. So a member can say all that it
 * has of a run with two numbers: `next` and `end`.
 *
 *     asking ──┬──────────────────► following
 *              ├─► resuming ──────►
 *              └─► unanswered ────►
 *
 * Only this class changes what a member knows of a run. `beginning.ts` decides how a run leaves the state `asking`.
 */
import { NumberLine } from "../core/number-line.ts";
import type { RunPosition } from "../serf-context.ts";
import type { LamportTime } from "../serf-event.ts";
import type { NumberRange } from "../wire/repair-codec.ts";
import type { RunReport } from "../wire/run-codec.ts";
import type { LoggedEvent } from "./event-log.ts";

/** So long after the last event of a run, none of its events is fetched any more. */
export const FETCHED_MS: number = 50 * 60_000;

/**
 * - `asking`: this member does not know where it begins. It keeps the events, and delivers none.
 * - `following`: it delivers the events in order, and counts those that it gives up.
 * - `resuming`: its snapshot has only a Lamport time. It goes through the old events until it finds a later one.
 * - `unanswered`: nobody has said where it begins. It follows the later events, but tells nobody of the run.
 */
export type RunState = "asking" | "following" | "resuming" | "unanswered";

/** Where a member begins in a run. */
export interface Beginning {
  readonly state: Exclude<RunState, "asking">;
  readonly number: number;
  /** Whether it may have missed earlier events, of which nobody knows the number. */
  readonly isVague: boolean;
  /** If a date has decided it: when the event before this number came. */
  readonly pastMs?: number;
}

/** What this member knows of one run. */
export class Run {
  readonly id: number;
  #state: RunState = "asking";
  /** The cluster in which it began; 0 if that is not known. */
  #home = 0;
  #sender: number | undefined;
  /** Earlier numbers are from before our time. */
  #first = 1;
  #next = 1;
  #end = 1;
  /** Events with earlier numbers are so old that we have forgotten them, or given them up. */
  #gone = 1;
  #beganMs: number;
  #lastMs: number;
  #lastTime: LamportTime = 0n;
  /** The events before `next` that we do not remember came at this moment or earlier. */
  #unknownMs = -Infinity;
  /** The same for the early ones among them. */
  #earlyMs = -Infinity;
  /** When the event before `first` came, if a date has made it old. */
  #pastMs = -Infinity;
  #oldEnd = 0;
  /** Whether it stands for further runs that we have missed altogether. */
  #isVague = false;
  /** The remembered events by number, and the numbers of those that wait for their turn. */
  readonly #events = new Map<number, LoggedEvent>();
  readonly #waiting = new NumberLine();

  constructor(id: number, nowMs: number) {
    this.id = id;
    this.#beganMs = nowMs;
    this.#lastMs = nowMs;
  }

  /** A run of a snapshot. All that is known of its age is that it is older than this start. */
  static restored({ home, id, lastTime, next }: RunPosition, cluster: number, nowMs: number): Run {
    const run = new Run(id, nowMs);
    run.#state = "following";
    run.#home = home ?? cluster;
    run.#next = run.#end = next;
    run.#lastTime = lastTime;
    run.#beganMs = -Infinity;
    run.#unknownMs = nowMs;
    return run;
  }

  get state(): RunState {
    return this.#state;
  }
  /** Whether this member can tell others of it. */
  get isTold(): boolean {
    return this.#state === "following" || this.#state === "resuming";
  }
  get home(): number {
    return this.#home;
  }
  /** The hash of its sender's name, if an event has brought it. */
  get sender(): number | undefined {
    return this.#sender;
  }
  /** All earlier numbers are delivered, lost, or from before our time. */
  get next(): number {
    return this.#next;
  }
  /** All earlier numbers exist. */
  get end(): number {
    return this.#end;
  }
  /** When its last event came, and the Lamport time of that. */
  get lastMs(): number {
    return this.#lastMs;
  }
  get lastTime(): LamportTime {
    return this.#lastTime;
  }
  get unknownMs(): number {
    return this.#unknownMs;
  }
  get gone(): number {
    return this.#gone;
  }

  /** While it is `asking`: a member has said that the events before this number are old, unless another knows better. */
  get oldEnd(): number {
    return this.#oldEnd;
  }

  /** A remembered event. */
  event(number: number): LoggedEvent | undefined {
    return this.#events.get(number);
  }

  /** When the event before this number came, if it is an early one (`own-run.ts`); otherwise -Infinity. */
  earlyMsBefore(number: number): number {
    const event = this.#events.get(number - 1);
    if (event === undefined) return number > 1 ? this.#earlyMs : -Infinity;
    return event.serial?.isEarly === true ? event.receivedMs : -Infinity;
  }

  /** The events that wait for their turn, in order. */
  waiting(): readonly LoggedEvent[] {
    return [...this.#waiting].flatMap((number) => this.#events.get(number) ?? []);
  }

  /** The first ranges of missing numbers before `end`. */
  gaps(end: number, limit: number): readonly NumberRange[] {
    const gaps: NumberRange[] = [];
    let first = this.#next;
    for (const number of this.#waiting) {
      if (number >= end || gaps.length >= limit) break;
      if (number > first) gaps.push({ run: this.id, first, end: number });
      first = number + 1;
    }
    if (first < end && gaps.length < limit) gaps.push({ run: this.id, first, end });
    return gaps;
  }

  /** @param sinceMs - from when on the receiver gets this run's events, if it does not know the run yet. */
  report(sinceMs: number, nowMs: number): RunReport {
    const isWhole = this.#beganMs >= sinceMs;
    let begin = isWhole ? 1 : sinceMs > this.#lastMs ? this.#end : this.#next;
    while ((this.#events.get(begin - 1)?.receivedMs ?? -Infinity) > sinceMs) begin -= 1;
    const past = this.#events.get(begin - 1);
    const isUnknown = begin > 1 && past === undefined && this.#unknownMs > sinceMs;
    const pastMs = begin === this.#end ? this.#lastMs : (past?.receivedMs ?? this.#unknownMs);
    return {
      id: this.id,
      home: this.#home,
      begin,
      first: this.#first,
      next: this.#next,
      end: this.#end,
      gone: nowMs - this.#lastMs > FETCHED_MS ? this.#end : this.#gone,
      beganAgeMs: nowMs - this.#beganMs,
      lastAgeMs: nowMs - this.#lastMs,
      lastTime: this.#lastTime,
      isVague: isUnknown || (isWhole && this.#isVague),
      pastAgeMs: begin === 1 || isUnknown ? Infinity : nowMs - pastMs,
    };
  }

  /**
   * Takes an event that is not here, and whose turn is not over.
   *
   * @param clockTime - the event clock. A time that it has not reached is not believed.
   */
  add(number: number, event: LoggedEvent, clockTime: LamportTime): void {
    this.#events.set(number, event);
    this.#waiting.add(number);
    this.#sender ??= event.serial?.sender;
    if (number >= this.#end)
      this.#noteLast(number + 1, event.receivedMs, event.lamportTime, clockTime);
  }

  /** Takes the end from another member's report. */
  learnEnd({ end, lastAgeMs, lastTime }: RunReport, clockTime: LamportTime, nowMs: number): void {
    this.#noteLast(Math.max(this.#end, end), nowMs - lastAgeMs, lastTime, clockTime);
  }

  /** Takes where and when the run began. */
  learnOrigin(home: number, beganMs: number): void {
    this.#home = home;
    this.#beganMs = beganMs;
    if (this.#state === "unanswered") this.#state = "following";
  }

  /** See `oldEnd`. */
  learnOldEnd(end: number): void {
    this.#oldEnd = end;
  }

  /** This member has taken the id of another cluster, in which its runs then count as begun. */
  moveTo(home: number): void {
    this.#home = home;
  }

  /** Ends the state `asking`. The events before the beginning are old, however late they have come. */
  begin({ isVague, number, pastMs = -Infinity, state }: Beginning): void {
    this.#state = state;
    this.#first = this.#next = Math.max(1, Math.min(number, this.#end));
    if (this.#next > 1) {
      this.#pastMs = pastMs;
      this.#unknownMs = pastMs > -Infinity ? pastMs : this.#lastMs;
    }
    this.#isVague = isVague && this.#next === 1;
    for (const old of this.#waiting) {
      if (old >= this.#next) break;
      const event = this.#events.get(old);
      if (event !== undefined) event.receivedMs = -Infinity;
      this.#events.delete(old);
    }
    this.#waiting.dropBelow(this.#next);
  }

  /** @returns whether it was begun too late for a member that gets its events since this moment. It says so once. */
  disownPast(sinceMs: number): boolean {
    if (this.#pastMs <= sinceMs) return false;
    this.#pastMs = -Infinity;
    return true;
  }

  /** Ends the state `resuming`. */
  resume(): void {
    this.#state = "following";
  }

  /** The event whose turn has come, if it is here. */
  takeNext(): LoggedEvent | undefined {
    if (this.#state === "asking" || this.#waiting.lowest !== this.#next) return undefined;
    this.#next += 1;
    this.#waiting.dropBelow(this.#next);
    return this.#events.get(this.#next - 1);
  }

  /** Gives up the missing events at `next`, but none from this number on. @returns how many. */
  skipGap(before: number): number {
    const resumed = Math.min(before, this.#waiting.lowest ?? before);
    const count = resumed - this.#next;
    if (this.#state === "asking" || count <= 0) return 0;
    this.#next = this.#gone = resumed;
    const afterMs = this.#events.get(resumed)?.receivedMs ?? this.#lastMs;
    this.#unknownMs = Math.max(this.#unknownMs, afterMs);
    return count;
  }

  /** Drops an event whose turn is over. @param isGone - whether it is so old that others have dropped it too. */
  forget(number: number, { isGone }: { readonly isGone: boolean }): void {
    const event = this.#events.get(number);
    if (event === undefined) return;
    this.#events.delete(number);
    this.#unknownMs = Math.max(this.#unknownMs, event.receivedMs);
    if (event.serial?.isEarly === true) this.#earlyMs = Math.max(this.#earlyMs, event.receivedMs);
    if (isGone) this.#gone = Math.max(this.#gone, number + 1);
  }

  /** For the own run: its events after this moment count as sent now. @returns these events. */
  redate(afterMs: number, nowMs: number): readonly LoggedEvent[] {
    const events = [...this.#events.values()].filter(({ receivedMs }) => receivedMs > afterMs);
    for (const event of events) event.receivedMs = nowMs;
    if (this.#beganMs > afterMs) this.#beganMs = nowMs;
    if (this.#lastMs > afterMs) this.#lastMs = nowMs;
    return events;
  }

  #noteLast(end: number, lastMs: number, lastTime: LamportTime, clockTime: LamportTime): void {
    this.#end = end;
    this.#lastMs = lastMs;
    if (lastTime < clockTime) this.#lastTime = lastTime;
  }
}
