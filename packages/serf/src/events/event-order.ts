/**
 * Delivers the events of each run in the order of their numbers, and counts those that are lost.
 *
 * An event waits only for the one before it in its own run. A missing event is given up when a member says that it
 * has forgotten it, and at the latest after `HISTORY_MS`, when nobody remembers it any more.
 *
 * Deviation: the reference delivers events as they arrive, a burst newest first, and notices no loss.
 */
import { BoundedQueue } from "@x/swim/queue/internal";
import type { SerfContext } from "../serf-context.ts";
import type { RunReport } from "../wire/run-codec.ts";
import type { Arrival } from "./beginning/arrival.ts";
import {
  beginningAtEvent,
  beginningFromReport,
  beginningWithoutAnswer,
  type Beginning,
} from "./beginning/beginning.ts";
import type { EventChain } from "./event-chain.ts";
import { messageOf, type LoggedEvent } from "./event-log.ts";
import { Run } from "./run.ts";
import type { Runs } from "./runs.ts";

/** A longer gap is a *jump*, and its length is not believed. A sender needs hours at the highest rate for it. */
export const JUMP_COUNT: number = 2 ** 26;
/** A member that must forget younger events than this has a small log. Others may still have them. */
const SHORTEST_HISTORY_MS = 10_000;
/** After a gap, thousands of events may be ready. So that readers can follow, this many go within this time. */
const SLICE_COUNT = 256;
const SLICE_MS = 10;
/** Losses are reported together, at most this often. */
const REPORT_INTERVAL_MS = 1_000;

/** Holds each event back until the one before it in its run is delivered or given up. */
export class EventOrder {
  /** The runs that wait for an event, or to learn where they begin. */
  readonly incomplete: Set<Run> = new Set();
  readonly #context: SerfContext;
  readonly #chain: EventChain;
  readonly #runs: Runs;
  readonly #arrival: Arrival;
  /** Events whose turn has come. */
  readonly #ready = new BoundedQueue<LoggedEvent>({});
  #slice = { endMs: -Infinity, count: 0, isNextPlanned: false };
  #loss: { count: number; mayBeMore: boolean } | undefined;
  #reportedMs = -Infinity;

  constructor(context: SerfContext, chain: EventChain, runs: Runs, arrival: Arrival) {
    this.#context = context;
    this.#chain = chain;
    this.#runs = runs;
    this.#arrival = arrival;
  }

  /** Takes a new event. A plain one has no order. */
  add(event: LoggedEvent, nowMs: number): void {
    if (event.serial === undefined) return this.#release(event, nowMs);
    const { clocks, lineage } = this.#context;
    const { number, originCluster, run: id } = event.serial;
    const run = this.#runs.find(id) ?? new Run(id, nowMs);
    if (number >= run.window.end) this.#runs.list(run, nowMs);
    run.add(number, event, clocks.event.time);
    const beginning =
      run.state === "asking" ? beginningAtEvent(event, this.#arrival, this.#context) : undefined;
    if (beginning !== undefined) {
      run.begin(beginning);
      run.learnOrigin(originCluster ?? lineage.cluster, event.receivedMs);
    }
    this.#advance(run, nowMs);
  }

  /** Takes what another member knows of a run. */
  learn(report: RunReport, nowMs: number): void {
    const run = this.#runs.find(report.id) ?? new Run(report.id, nowMs);
    const { dates, window } = run;
    const hasMoved = report.end > window.end;
    const staysRetired = run.isReportable && this.#runs.wasListed(run) && !hasMoved;
    // A run that is unknown, or known only from the snapshot, takes all its dates from the report.
    const isNew = !this.#runs.isListed(run) && !staysRetired;
    // Of a run that only gossip has brought, this member does not know the true dates.
    const hasBetterDates = !run.isReportable && report.end === window.end;
    if (isNew || hasMoved || hasBetterDates) {
      window.extendTo(report.end);
      dates.noteLast(nowMs - report.lastAgeMs, report.lastTime, this.#context.clocks.event.time);
      this.#runs.list(run, nowMs);
    }
    if (isNew || !run.isReportable) {
      run.learnOrigin(report.originCluster, nowMs - report.beganAgeMs);
    }
    if (run.state === "asking") {
      const beginning = beginningFromReport(report, this.#arrival, nowMs);
      if (beginning !== undefined) this.#begin(run, beginning, nowMs);
    }
    this.giveUp(run, Math.min(report.goneBelow, window.end), nowMs);
  }

  /** Stops waiting for an answer about where this member begins in the run, if it still does. */
  stopAsking(run: Run, nowMs: number): void {
    if (run.state !== "asking") return;
    const waiting = run.waiting();
    for (const event of waiting) {
      // Its plain copy was held back in favour of this one, and is delivered after all.
      if (event.plainCopy === "new") this.#release({ ...event, serial: undefined }, nowMs);
    }
    this.#begin(run, beginningWithoutAnswer(waiting, run.window.end), nowMs);
    this.#advance(run, nowMs);
  }

  /**
   * Reports a loss, once, for each run in which this member has skipped an event from after its arrival. That happens
   * if it learns the true date of a merger too late (the end of the merger in `beginning/README.md`).
   */
  reportLateBeginnings(nowMs: number): void {
    for (const run of this.#runs.listed(nowMs)) {
      const { beginning, dates } = run;
      if (beginning.state === "asking" || beginning.skippedMs === undefined) continue;
      if (beginning.skippedMs <= this.#arrival.sinceMs(dates.originCluster)) continue;
      run.beginning = { ...beginning, skippedMs: undefined };
      this.#lose("uncounted", nowMs);
    }
  }

  /** Stops waiting for the events before this number. */
  giveUp(run: Run, number: number, nowMs: number): void {
    this.#advance(run, nowMs);
    for (let count; (count = run.skipGap(number)) > 0; this.#advance(run, nowMs)) {
      if (run.state === "resuming") continue;
      if (count <= JUMP_COUNT) this.#lose(count, nowMs);
      else {
        const to = run.window.next;
        this.#context.report({ kind: "event-numbers-jumped", from: to - count, to });
        this.#lose("uncounted", nowMs);
      }
      // The position in the snapshot must not pass events that wait for their slice.
      if (this.#ready.length === 0) this.#record(run, run.window.next);
    }
  }

  /** The log has dropped an event. It must not go on waiting. */
  forget({ receivedMs, serial }: LoggedEvent, nowMs: number): void {
    const run = serial && this.#runs.find(serial.run);
    if (serial === undefined || run === undefined) return;
    this.stopAsking(run, nowMs);
    this.giveUp(run, serial.number, nowMs);
    // If it was sent before its sender's join, others may have it with a later date.
    const isGone = nowMs - receivedMs > SHORTEST_HISTORY_MS && serial.isBeforeJoin !== true;
    run.forget(serial.number, { isGone });
  }

  /** On shutdown. Events that still wait for another one are left to the next start. */
  flush(nowMs: number): void {
    for (let event; (event = this.#ready.take());) this.#deliver(event, nowMs);
    this.#reportLoss(nowMs);
  }

  #begin(run: Run, beginning: Beginning, nowMs: number): void {
    run.begin(beginning);
    this.#record(run, run.window.next);
    if (beginning.hasUncountedLoss === true) this.#lose("uncounted", nowMs);
  }

  /** Releases the events whose turn has come. */
  #advance(run: Run, nowMs: number): void {
    for (let event; (event = run.takeNext());) {
      if (run.state === "resuming") this.#resumeAt(run, event, nowMs);
      this.#release(event, nowMs);
    }
    const { end, next } = run.window;
    if (next < end) return void this.incomplete.add(run);
    this.incomplete.delete(run);
    if (run.state !== "resuming") return;
    // The run's last event is later than the snapshot, and was given up.
    if (run.goneBelow === end) this.#lose("uncounted", nowMs);
    run.follow();
    this.#record(run, next);
  }

  /**
   * Hides an event that was delivered before the restart. The first later one ends the state `resuming`. If events
   * just before it were given up, some of those may have been later than the snapshot too.
   */
  #resumeAt(run: Run, event: LoggedEvent, nowMs: number): void {
    const { clocks, options } = this.#context;
    const savedTime = this.#arrival.savedTimeFor() ?? 0n;
    if (event.lamportTime <= savedTime) return void (event.isShown = false);
    run.follow();
    const followsGap = run.goneBelow > 1 && run.goneBelow === event.serial?.number;
    // Nobody forgets the events of the last Lamport times.
    const isRemembered = clocks.event.time - savedTime <= options.eventBufferSlots + 1;
    const mayHaveMissedTimes = event.lamportTime > savedTime + 1n;
    if (followsGap && mayHaveMissedTimes && !isRemembered) this.#lose("uncounted", nowMs);
  }

  #release(event: LoggedEvent, nowMs: number): void {
    this.#ready.add(event, event.bytes);
    this.#deliverSlice(nowMs);
  }

  #deliverSlice(nowMs: number): void {
    const { options, timers } = this.#context;
    if (nowMs >= this.#slice.endMs) {
      this.#slice = { endMs: nowMs + SLICE_MS, count: 0, isNextPlanned: false };
    }
    const slice = this.#slice;
    while (this.#ready.length > 0) {
      if (slice.count >= SLICE_COUNT && this.#ready.bytes <= options.eventBufferBytesLimit) {
        if (!slice.isNextPlanned) timers.set(slice.endMs, (dueMs) => this.#deliverSlice(dueMs));
        slice.isNextPlanned = true;
        return;
      }
      slice.count += 1;
      this.#deliver(this.#ready.take() as LoggedEvent, nowMs);
    }
  }

  #deliver(event: LoggedEvent, nowMs: number): void {
    const { coalesce, lamportTime, name, payload = new Uint8Array(0), serial } = messageOf(event);
    const run = serial && this.#runs.find(serial.run);
    if (serial && run) this.#record(run, serial.number + 1);
    if (!event.isShown) return;
    this.#context.measure("user-event", 1, name);
    this.#chain.raise({ kind: "user", lamportTime, name, payload, coalesce }, nowMs);
  }

  /** Writes the position in a run to the snapshot. While the run resumes, the saved time stands for it. */
  #record({ dates, id, state }: Run, next: number): void {
    if (state === "resuming") return;
    const { lastTime, originCluster } = dates;
    this.#context.snapshot?.recordRun({
      id,
      next,
      lastTime,
      ...(originCluster !== 0 && { home: originCluster }),
    });
  }

  #lose(count: number | "uncounted", nowMs: number): void {
    if (this.#loss === undefined) {
      const dueMs = Math.max(nowMs, this.#reportedMs + REPORT_INTERVAL_MS);
      this.#context.timers.set(dueMs, (atMs) => this.#reportLoss(atMs));
    }
    this.#loss ??= { count: 0, mayBeMore: false };
    if (count === "uncounted") this.#loss.mayBeMore = true;
    else this.#loss.count += count;
  }

  #reportLoss(nowMs: number): void {
    if (this.#loss === undefined) return;
    const { count, mayBeMore } = this.#loss;
    this.#loss = undefined;
    this.#reportedMs = nowMs;
    // A loss without a number is reported as "one, and maybe more".
    this.#context.reportLostEvents("missed", Math.max(1, count), mayBeMore ? { mayBeMore } : {});
  }
}
