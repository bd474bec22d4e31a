/**
 * A *run* is one life of a sender. It has a random id, and numbers its events from 1. This is what a member knows of
 * one run: how far it has got (`delivery-window.ts`), where it began (`beginning/beginning.ts`), the events that it
 * remembers, and their dates, from which it tells others where to begin (`beginning/run-dates.ts`).
 */
import { FETCHED_MS } from "../core/event-ages.ts";
import type { RunPosition } from "../serf-context.ts";
import type { LamportTime } from "../serf-event.ts";
import type { RunReport } from "../wire/run-codec.ts";
import type { Beginning, UnknownBeginning } from "./beginning/beginning.ts";
import { RunDates } from "./beginning/run-dates.ts";
import { DeliveryWindow } from "./delivery-window.ts";
import type { LoggedEvent } from "./event-log.ts";

/** Keeps the parts of one run in step. */
export class Run {
  readonly id: number;
  readonly window: DeliveryWindow;
  readonly dates: RunDates;
  beginning: Beginning | UnknownBeginning = { state: "asking" };
  /** Nobody need ask this member for earlier events: it has given them up, or they are too old for everybody. */
  #goneBelow = 1;
  /** The remembered events by number: those that wait, and delivered ones that others may ask for. */
  readonly #events = new Map<number, LoggedEvent>();

  constructor(id: number, nowMs: number, next: number = 1) {
    this.id = id;
    this.window = new DeliveryWindow(next);
    this.dates = new RunDates(this.#events, nowMs);
  }

  /** Restores a run from a snapshot, where `home` is its origin cluster. Of its dates we know only that they lie before now. */
  static restored({ home, id, lastTime, next }: RunPosition, cluster: number, nowMs: number): Run {
    const run = new Run(id, nowMs, next);
    run.beginning = { state: "following", number: 1 };
    run.learnOrigin(home ?? cluster, -Infinity);
    run.dates.lastTime = lastTime;
    run.dates.notePassed(nowMs);
    return run;
  }

  get state(): (Beginning | UnknownBeginning)["state"] {
    return this.beginning.state;
  }

  /** Whether this member knows enough of the run to report on it. */
  get isReportable(): boolean {
    return this.state === "following" || this.state === "resuming";
  }

  get goneBelow(): number {
    return this.#goneBelow;
  }

  /** A remembered event. */
  event(number: number): LoggedEvent | undefined {
    return this.#events.get(number);
  }

  /** The events that wait for their turn, in order. */
  waiting(): readonly LoggedEvent[] {
    return [...this.window.waiting].flatMap((number) => this.#events.get(number) ?? []);
  }

  /** Takes an event that is not here, and whose turn is not over. @param clockTime - the event clock. */
  add(number: number, event: LoggedEvent, clockTime: LamportTime): void {
    const { beginning, dates, window } = this;
    if (number >= window.end) dates.noteLast(event.receivedMs, event.lamportTime, clockTime);
    window.add(number);
    this.#events.set(number, event);
    if (beginning.state === "asking" && beginning.sender === undefined) {
      this.beginning = { ...beginning, sender: event.serial?.sender };
    }
  }

  /** The event whose turn has come, if it is here. */
  takeNext(): LoggedEvent | undefined {
    const number = this.state === "asking" ? undefined : this.window.takeNext();
    return number === undefined ? undefined : this.#events.get(number);
  }

  /** Gives up the missing events at `next`, but none from this number on. @returns how many. */
  skipGap(before: number): number {
    const count = this.state === "asking" ? 0 : this.window.skipGap(before);
    if (count === 0) return 0;
    this.#goneBelow = this.window.next;
    this.dates.notePassed(this.#events.get(this.window.next)?.receivedMs ?? this.dates.lastMs);
    return count;
  }

  /** Drops an event whose turn is over. @param isGone - whether it is so old that others have dropped it too. */
  forget(number: number, { isGone }: { readonly isGone: boolean }): void {
    const event = this.#events.get(number);
    if (event === undefined) return;
    this.#events.delete(number);
    this.dates.noteForgotten(event);
    if (isGone) this.#goneBelow = Math.max(this.#goneBelow, number + 1);
  }

  /** Ends the state `asking`. The events before the beginning are old, however late they have come. */
  begin({ skippedMs = -Infinity, ...beginning }: Beginning): void {
    const number = Math.max(1, Math.min(beginning.number, this.window.end));
    this.beginning = { ...beginning, number, skippedMs: number > 1 ? skippedMs : undefined };
    if (number > 1) this.dates.notePassed(skippedMs > -Infinity ? skippedMs : this.dates.lastMs);
    for (const old of this.window.waiting) {
      if (old >= number) break;
      const event = this.#events.get(old);
      if (event !== undefined) event.isSkipped = true;
      this.#events.delete(old);
    }
    this.window.skipTo(number);
  }

  /** Ends the state `resuming` or `unanswered`. */
  follow(): void {
    const { beginning } = this;
    if (beginning.state !== "asking") this.beginning = { ...beginning, state: "following" };
  }

  /** Takes where and when the run began. That is what an `unanswered` run lacked. */
  learnOrigin(cluster: number, beganMs: number): void {
    this.dates.originCluster = cluster;
    this.dates.beganMs = beganMs;
    if (this.state === "unanswered") this.follow();
  }

  /** What this member tells another one. @param sinceMs - from when on the run's events are meant for that one. */
  report(sinceMs: number, nowMs: number): RunReport {
    const { beginning, dates, window } = this;
    const { begin, isUnsure, skippedMs } = dates.advise(sinceMs, window);
    return {
      id: this.id,
      originCluster: dates.originCluster,
      begin,
      first: beginning.state === "asking" ? 1 : beginning.number,
      next: window.next,
      end: window.end,
      goneBelow: nowMs - dates.lastMs > FETCHED_MS ? window.end : this.#goneBelow,
      beganAgeMs: nowMs - dates.beganMs,
      lastAgeMs: nowMs - dates.lastMs,
      lastTime: dates.lastTime,
      hasUncountedLoss: isUnsure,
      skippedAgeMs: nowMs - skippedMs,
    };
  }

  /** For the own run: its events after this moment count as sent now. @returns these events. */
  redate(afterMs: number, nowMs: number): readonly LoggedEvent[] {
    const events = [...this.#events.values()].filter(({ receivedMs }) => receivedMs > afterMs);
    for (const event of events) event.receivedMs = nowMs;
    if (this.dates.beganMs > afterMs) this.dates.beganMs = nowMs;
    if (this.dates.lastMs > afterMs) this.dates.lastMs = nowMs;
    return events;
  }
}
