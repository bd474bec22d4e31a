/**
 * Delivers the events of each run in the order of their numbers, and counts those that are lost.
 *
 * An event waits only for the one before it in its own run. A missing event is given up when a member says that it
 * has forgotten it, and at the latest after `HISTORY_MS`, when nobody remembers it any more.
 *
 * Deviation: the reference delivers events as they arrive, a burst newest first, and notices no loss.
 */
import type { SerfContext } from "../serf-context.ts";
import type { RunReport } from "../wire/run-codec.ts";
import type { EventChain } from "./event-chain.ts";
import { messageOf, type LoggedEvent } from "./event-log.ts";
import { Run, type Runs } from "./runs.ts";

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
  /** Events whose turn has come. */
  readonly #ready = new Set<LoggedEvent>();
  #readyBytes = 0;
  #slice = { endMs: -Infinity, count: 0, isOverdrawn: false };
  #loss: { count: number; mayBeMore: boolean } | undefined;
  #reportedMs = -Infinity;

  constructor(context: SerfContext, chain: EventChain, runs: Runs) {
    this.#context = context;
    this.#chain = chain;
    this.#runs = runs;
  }

  /** Takes a new event. A plain one has no order. */
  add(event: LoggedEvent, nowMs: number): void {
    if (event.serial === undefined) return this.#release(event, nowMs);
    const { clocks, lineage } = this.#context;
    const { number, run: id } = event.serial;
    const run = this.#runs.find(id) ?? new Run(id, nowMs);
    run.events.set(number, event);
    if (number >= run.end) {
      run.end = number + 1;
      run.lastMs = event.receivedMs;
      if (event.lamportTime < clocks.event.time) run.lastTime = event.lamportTime;
      this.#runs.list(run, nowMs);
    }
    // We see it begin, so it belongs to our cluster.
    if (number === 1) run.home ??= lineage.cluster;
    this.#advance(run, nowMs);
  }

  /** Takes what another member knows of a run. */
  learn(report: RunReport, nowMs: number): void {
    const run = this.#runs.find(report.id) ?? new Run(report.id, nowMs);
    const isUnknown = run.home === undefined;
    if (isUnknown || !this.#runs.isListed(run)) {
      run.home = report.home;
      run.beganMs = nowMs - report.beganAgeMs;
    }
    if (report.end > run.end || !this.#runs.isListed(run)) {
      run.end = Math.max(run.end, report.end);
      run.lastMs = nowMs - report.lastAgeMs;
      if (report.lastTime < this.#context.clocks.event.time) run.lastTime = report.lastTime;
      this.#runs.list(run, nowMs);
    }
    if (isUnknown) {
      // Events that gossip has brought are not old, whatever the other member thinks.
      run.first = run.next = Math.max(1, Math.min(report.begin, run.waiting[0] ?? run.end));
      if (run.next > 1) run.unknownMs = run.lastMs;
      run.isVague = report.isVague && run.next === 1;
      this.#record(run, run.next);
      if (report.isVague) this.#lose(0, true, nowMs);
    }
    this.giveUp(run, Math.min(report.gone, run.end), nowMs);
  }

  /** Stops waiting for the events before this number. */
  giveUp(run: Run, number: number, nowMs: number): void {
    if (run.home === undefined) {
      const { lineage } = this.#context;
      run.home = lineage.cluster;
      run.first = run.next = run.waiting[0] ?? run.end;
      run.beganMs = -Infinity;
      run.unknownMs = nowMs;
      // A new member begins with the first event that it hears.
      if (!lineage.isNew) this.#lose(0, true, nowMs);
    }
    const waiting = run.next < number ? run.waiting.filter((one) => one < number) : [];
    for (const resumed of [...waiting, number]) {
      this.#advance(run, nowMs);
      if (resumed <= run.next) continue;
      this.#lose(resumed - run.next, false, nowMs);
      run.next = run.gone = resumed;
      run.unknownMs = Math.max(run.unknownMs, run.events.get(resumed)?.receivedMs ?? run.lastMs);
      if (this.#ready.size === 0) this.#record(run, resumed);
    }
    this.#advance(run, nowMs);
  }

  /** On shutdown. Events that still wait for another one are left to the next start. */
  flush(nowMs: number): void {
    for (const event of this.#ready) this.#deliver(event, nowMs);
    this.#reportLoss(nowMs);
  }

  #advance(run: Run, nowMs: number): void {
    for (let event; (event = run.events.get(run.next));) {
      run.next += 1;
      this.#release(event, nowMs);
    }
    if (run.next < run.end) this.incomplete.add(run);
    else this.incomplete.delete(run);
  }

  #release(event: LoggedEvent, nowMs: number): void {
    this.#ready.add(event);
    this.#readyBytes += event.bytes;
    this.#deliverSlice(nowMs);
  }

  #deliverSlice(nowMs: number): void {
    const { options, timers } = this.#context;
    if (nowMs >= this.#slice.endMs) {
      this.#slice = { endMs: nowMs + SLICE_MS, count: 0, isOverdrawn: false };
    }
    const slice = this.#slice;
    for (const event of this.#ready) {
      if (slice.count >= SLICE_COUNT && this.#readyBytes <= options.eventBufferBytesLimit) {
        if (!slice.isOverdrawn) timers.set(slice.endMs, (dueMs) => this.#deliverSlice(dueMs));
        slice.isOverdrawn = true;
        return;
      }
      slice.count += 1;
      this.#deliver(event, nowMs);
    }
  }

  #deliver(event: LoggedEvent, nowMs: number): void {
    this.#ready.delete(event);
    this.#readyBytes -= event.bytes;
    const { coalesce, lamportTime, name, payload = new Uint8Array(0), serial } = messageOf(event);
    const run = serial && this.#runs.find(serial.run);
    if (serial && run) this.#record(run, serial.number + 1);
    if (!event.isShown) return;
    this.#context.measure("user-event", 1, name);
    this.#chain.raise({ kind: "user", lamportTime, name, payload, coalesce }, nowMs);
  }

  #record({ id, lastTime }: Run, next: number): void {
    this.#context.environment.snapshot?.recordRun?.({ id, next, lastTime });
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
