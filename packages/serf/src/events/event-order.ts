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
import type { Arrival } from "./arrival.ts";
import { whereToBegin, type Word } from "./beginning.ts";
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
  #slice = { endMs: -Infinity, count: 0, isOverdrawn: false };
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
    const { home, number, run: id } = event.serial;
    const run = this.#runs.find(id) ?? new Run(id, nowMs);
    if (number >= run.end) this.#runs.list(run, nowMs);
    run.add(number, event, clocks.event.time);
    if (run.state === "asking" && this.#begin(run, { kind: "event", event }, nowMs)) {
      run.learnOrigin(home ?? lineage.cluster, event.receivedMs);
    }
    this.#advance(run, nowMs);
  }

  /** Takes what another member knows of a run. */
  learn(report: RunReport, nowMs: number): void {
    const run = this.#runs.find(report.id) ?? new Run(report.id, nowMs);
    const isListed = this.#runs.isListed(run);
    // The moment at which gossip has brought an event of an unknown run says nothing about its age.
    const isNews = !isListed || report.end > run.end || (!run.isTold && report.end === run.end);
    if (isNews) {
      run.learnEnd(report, this.#context.clocks.event.time, nowMs);
      this.#runs.list(run, nowMs);
    }
    if (!isListed || !run.isTold) run.learnOrigin(report.home, nowMs - report.beganAgeMs);
    if (run.state === "asking" && !this.#begin(run, { kind: "report", report }, nowMs)) {
      run.learnOldEnd(report.end);
    }
    this.giveUp(run, Math.min(report.gone, run.end), nowMs);
  }

  /** Nobody has said where this member begins in the run. What a plain member has passed on too counts as plain. */
  stopAsking(run: Run, nowMs: number): void {
    for (const event of run.waiting()) {
      if (event.plainCopy === "new") this.#release({ ...event, serial: undefined }, nowMs);
    }
    this.#begin(run, { kind: "silence" }, nowMs);
    this.#advance(run, nowMs);
  }

  /**
   * Two members that have both missed a merger take their own meeting for it, and learn the true date later. The
   * events between the two dates were no past of another cluster. They are lost, and nobody has counted them.
   */
  reviewPast(nowMs: number): void {
    for (const run of this.#runs.listed(nowMs)) {
      if (run.disownPast(this.#arrival.sinceMs(run.home))) this.#lose(0, true, nowMs);
    }
  }

  /** Stops waiting for the events before this number. */
  giveUp(run: Run, number: number, nowMs: number): void {
    this.#advance(run, nowMs);
    for (let count; (count = run.skipGap(number)) > 0; this.#advance(run, nowMs)) {
      if (run.state === "resuming") continue;
      if (count <= JUMP_COUNT) this.#lose(count, false, nowMs);
      else {
        const to = run.next;
        this.#context.report({ kind: "event-numbers-jumped", from: to - count, to });
        this.#lose(0, true, nowMs);
      }
      if (this.#ready.length === 0) this.#record(run, run.next);
    }
  }

  /** The log has dropped an event. It must not go on waiting. */
  forget({ receivedMs, serial }: LoggedEvent, nowMs: number): void {
    const run = serial && this.#runs.find(serial.run);
    if (serial === undefined || run === undefined) return;
    if (run.state === "asking") this.stopAsking(run, nowMs);
    this.giveUp(run, serial.number, nowMs);
    // The sender of an early event may have given it a later date.
    const isGone = nowMs - receivedMs > SHORTEST_HISTORY_MS && serial.isEarly !== true;
    run.forget(serial.number, { isGone });
  }

  /** On shutdown. Events that still wait for another one are left to the next start. */
  flush(nowMs: number): void {
    for (let event; (event = this.#ready.take());) this.#deliver(event, nowMs);
    this.#reportLoss(nowMs);
  }

  /** @returns whether the run has a beginning now. */
  #begin(run: Run, word: Word, nowMs: number): boolean {
    const { lineage, registry } = this.#context;
    const member = { arrival: this.#arrival, lineage, isAlone: registry.size <= 1, nowMs };
    const beginning = whereToBegin(run, word, member);
    if (beginning === undefined) return false;
    run.begin(beginning);
    if (word.kind !== "event") this.#record(run, run.next);
    if (beginning.isVague) this.#lose(0, true, nowMs);
    return true;
  }

  #advance(run: Run, nowMs: number): void {
    for (let event; (event = run.takeNext());) {
      if (run.state === "resuming") this.#resumeAt(run, event, nowMs);
      this.#release(event, nowMs);
    }
    if (run.next < run.end) return void this.incomplete.add(run);
    this.incomplete.delete(run);
    if (run.state !== "resuming") return;
    // Its last event is later than the snapshot, and has not come.
    if (run.gone === run.end) this.#lose(0, true, nowMs);
    run.resume();
    this.#record(run, run.next);
  }

  /** Hides an event from before the restart. If the first later one follows a gap, that may have held later ones too. */
  #resumeAt(run: Run, event: LoggedEvent, nowMs: number): void {
    const { clocks, options } = this.#context;
    const savedTime = this.#arrival.savedTimeFor() ?? 0n;
    if (event.lamportTime <= savedTime) return void (event.isShown = false);
    run.resume();
    const followsGap = run.gone > 1 && run.gone === event.serial?.number;
    // Nobody forgets the events of the last Lamport times.
    const isRemembered = clocks.event.time - savedTime <= options.eventBufferSlots + 1;
    const hasRoomBefore = event.lamportTime > savedTime + 1n;
    if (followsGap && hasRoomBefore && !isRemembered) this.#lose(0, true, nowMs);
  }

  #release(event: LoggedEvent, nowMs: number): void {
    this.#ready.add(event, event.bytes);
    this.#deliverSlice(nowMs);
  }

  #deliverSlice(nowMs: number): void {
    const { options, timers } = this.#context;
    if (nowMs >= this.#slice.endMs) {
      this.#slice = { endMs: nowMs + SLICE_MS, count: 0, isOverdrawn: false };
    }
    const slice = this.#slice;
    while (this.#ready.length > 0) {
      if (slice.count >= SLICE_COUNT && this.#ready.bytes <= options.eventBufferBytesLimit) {
        if (!slice.isOverdrawn) timers.set(slice.endMs, (dueMs) => this.#deliverSlice(dueMs));
        slice.isOverdrawn = true;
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

  /** While a run resumes, the saved time is its position. */
  #record({ home, id, lastTime, state }: Run, next: number): void {
    if (state === "resuming") return;
    this.#context.environment.snapshot?.recordRun?.({
      id,
      next,
      lastTime,
      ...(home !== 0 && { home }),
    });
  }

  #lose(count: number, mayBeMore: boolean, nowMs: number): void {
    if (this.#loss === undefined) {
      const dueMs = Math.max(nowMs, this.#reportedMs + REPORT_INTERVAL_MS);
      this.#context.timers.set(dueMs, (atMs) => this.#reportLoss(atMs));
    }
    this.#loss ??= { count: 0, mayBeMore };
    this.#loss.count += count;
    this.#loss.mayBeMore ||= mayBeMore;
  }

  #reportLoss(nowMs: number): void {
    if (this.#loss === undefined) return;
    const { count, mayBeMore } = this.#loss;
    this.#loss = undefined;
    this.#reportedMs = nowMs;
    this.#context.reportLostEvents("missed", Math.max(1, count), mayBeMore ? { mayBeMore } : {});
  }
}
