/**
 * Per-sender FIFO delivery of user events, with loss detection.
 *
 * An event waits only for earlier events of the same session. A missing event is skipped when a
 * peer reports it as evicted, or at the latest after `EVENT_RETENTION_MS`.
 *
 * Deviation: HashiCorp Serf delivers events in arrival order, which is newest first within a burst,
 * and does not detect losses.
 */
import { BoundedQueue } from "@x/swim/queue/internal";
import type { SerfContext } from "../serf-context.ts";
import type { SessionReport } from "../wire/session-codec.ts";
import type { JoinTimes } from "./start-offset/join-times.ts";
import {
  startOffsetFromEvent,
  startOffsetFromReport,
  startOffsetOnTimeout,
  type StartOffset,
} from "./start-offset/choose-start-offset.ts";
import type { DeliveryPipeline } from "./delivery-pipeline.ts";
import { messageOf, type LoggedEvent } from "./event-log.ts";
import { SenderSession } from "./sender-session.ts";
import {
  shouldAdoptLastEvent,
  shouldAdoptOrigin,
  type KnownSession,
} from "./session-report-rules.ts";
import type { SessionTable } from "./session-table.ts";

/** A longer gap is a *jump*, and its length is not believed. A sender needs hours at the highest rate for it. */
export const MAX_PLAUSIBLE_GAP: number = 2 ** 26;
/** A member that must forget younger events than this has a small log. Others may still have them. */
const MIN_PEER_RETENTION_MS = 10_000;
/** After a gap, thousands of events may be ready. So that readers can follow, this many go within this time. */
const SLICE_COUNT = 256;
const SLICE_MS = 10;
/** Losses are reported together, at most this often. */
const REPORT_INTERVAL_MS = 1_000;

/** Holds each event back until the one before it in its run is delivered or given up. */
export class FifoDelivery {
  /** The runs that wait for an event, or to learn where they begin. */
  readonly incompleteSessions: Set<SenderSession> = new Set();
  readonly #context: SerfContext;
  readonly #pipeline: DeliveryPipeline;
  readonly #sessions: SessionTable;
  readonly #joinTimes: JoinTimes;
  /** Events whose turn has come. */
  readonly #ready = new BoundedQueue<LoggedEvent>({});
  #slice = { endMs: -Infinity, count: 0, isNextPlanned: false };
  #loss: { count: number; mayBeMore: boolean } | undefined;
  #reportedMs = -Infinity;

  constructor(
    context: SerfContext,
    pipeline: DeliveryPipeline,
    sessions: SessionTable,
    joinTimes: JoinTimes,
  ) {
    this.#context = context;
    this.#pipeline = pipeline;
    this.#sessions = sessions;
    this.#joinTimes = joinTimes;
  }

  /** Takes a new event. A plain one has no order. */
  add(event: LoggedEvent, nowMs: number): void {
    if (event.serial === undefined) return this.#release(event, nowMs);
    const { clocks, lineage } = this.#context;
    const { number, originCluster, run: id } = event.serial;
    const session = this.#sessions.find(id) ?? new SenderSession(id, nowMs);
    if (number >= session.window.end) this.#sessions.activate(session, nowMs);
    session.add(number, event, clocks.event.time);
    const startOffset =
      session.state === "asking"
        ? startOffsetFromEvent(event, this.#joinTimes, this.#context)
        : undefined;
    if (startOffset !== undefined) {
      session.setStartOffset(startOffset);
      session.setOrigin(originCluster ?? lineage.cluster, event.receivedMs);
    }
    this.#advance(session, nowMs);
  }

  /** Takes what another member knows of a run. */
  applySessionReport(report: SessionReport, nowMs: number): void {
    const session = this.#sessions.find(report.id) ?? new SenderSession(report.id, nowMs);
    const { timestamps, window } = session;
    const { isReportable } = session;
    const known = { status: this.#statusOf(session), isReportable, end: window.end };
    if (shouldAdoptLastEvent(known, report.end)) {
      window.extendTo(report.end);
      timestamps.noteLastEvent(
        nowMs - report.lastAgeMs,
        report.lastTime,
        this.#context.clocks.event.time,
      );
      this.#sessions.activate(session, nowMs);
    }
    if (shouldAdoptOrigin(known, report.end)) {
      session.setOrigin(report.originCluster, nowMs - report.beganAgeMs);
    }
    if (session.state === "asking") {
      const startOffset = startOffsetFromReport(report, this.#joinTimes, nowMs);
      if (startOffset !== undefined) this.#applyStartOffset(session, startOffset, nowMs);
    }
    this.skipMissingBefore(session, Math.min(report.goneBelow, window.end), nowMs);
  }

  /** Stops waiting for an answer about where this member begins in the run, if it still does. */
  abandonStartOffsetRequest(session: SenderSession, nowMs: number): void {
    if (session.state !== "asking") return;
    const waiting = session.bufferedEvents();
    for (const event of waiting) {
      // Its plain copy was held back in favour of this one, and is delivered after all.
      if (event.plainCopy === "new") this.#release({ ...event, serial: undefined }, nowMs);
    }
    this.#applyStartOffset(session, startOffsetOnTimeout(waiting, session.window.end), nowMs);
    this.#advance(session, nowMs);
  }

  /**
   * Reports a loss, once, for each run in which this member has skipped an event from after its arrival. That happens
   * if it learns the true date of a merger too late (the end of the merger in `start-offset/README.md`).
   */
  reportLateStartOffsets(nowMs: number): void {
    for (const session of this.#sessions.active(nowMs)) {
      const { startOffset, timestamps } = session;
      if (startOffset.state === "asking" || startOffset.skippedMs === undefined) continue;
      if (startOffset.skippedMs <= this.#joinTimes.sinceMs(timestamps.originCluster)) continue;
      session.startOffset = { ...startOffset, skippedMs: undefined };
      this.#countLoss("uncounted", nowMs);
    }
  }

  /** Stops waiting for the events before this number. */
  skipMissingBefore(session: SenderSession, number: number, nowMs: number): void {
    this.#advance(session, nowMs);
    for (let count; (count = session.skipGap(number)) > 0; this.#advance(session, nowMs)) {
      if (session.state === "resuming") continue;
      if (count <= MAX_PLAUSIBLE_GAP) this.#countLoss(count, nowMs);
      else {
        const to = session.window.next;
        this.#context.report({ kind: "event-numbers-jumped", from: to - count, to });
        this.#countLoss("uncounted", nowMs);
      }
      // The position in the snapshot must not pass events that wait for their slice.
      if (this.#ready.length === 0) this.#savePosition(session, session.window.next);
    }
  }

  /** The log has dropped an event. It must not go on waiting. */
  handleEviction({ receivedMs, serial }: LoggedEvent, nowMs: number): void {
    const session = serial && this.#sessions.find(serial.run);
    if (serial === undefined || session === undefined) return;
    this.abandonStartOffsetRequest(session, nowMs);
    this.skipMissingBefore(session, serial.number, nowMs);
    // If it was sent before its sender's join, others may have it with a later date.
    const isGone = nowMs - receivedMs > MIN_PEER_RETENTION_MS && serial.isBeforeJoin !== true;
    session.evict(serial.number, { isGone });
  }

  /** On shutdown. Events that still wait for another one are left to the next start. */
  flush(nowMs: number): void {
    for (let event; (event = this.#ready.take());) this.#deliver(event, nowMs);
    this.#reportLoss(nowMs);
  }

  #statusOf(session: SenderSession): KnownSession["status"] {
    if (this.#sessions.isActive(session)) return "active";
    return this.#sessions.wasActive(session) ? "retired" : "never-active";
  }

  #applyStartOffset(session: SenderSession, startOffset: StartOffset, nowMs: number): void {
    session.setStartOffset(startOffset);
    this.#savePosition(session, session.window.next);
    if (startOffset.hasUncountedLoss === true) this.#countLoss("uncounted", nowMs);
  }

  /** Releases the events whose turn has come. */
  #advance(session: SenderSession, nowMs: number): void {
    for (let event; (event = session.takeNext());) {
      if (session.state === "resuming") this.#resumeAt(session, event, nowMs);
      this.#release(event, nowMs);
    }
    const { end, next } = session.window;
    if (next < end) return void this.incompleteSessions.add(session);
    this.incompleteSessions.delete(session);
    if (session.state !== "resuming") return;
    // The run's last event is later than the snapshot, and was given up.
    if (session.goneBelow === end) this.#countLoss("uncounted", nowMs);
    session.markFollowing();
    this.#savePosition(session, next);
  }

  /**
   * Hides an event that was delivered before the restart. The first later one ends the state `resuming`. If events
   * just before it were given up, some of those may have been later than the snapshot too.
   */
  #resumeAt(session: SenderSession, event: LoggedEvent, nowMs: number): void {
    const { clocks, options } = this.#context;
    const savedTime = this.#joinTimes.savedTimeFor() ?? 0n;
    if (event.lamportTime <= savedTime) return void (event.isShown = false);
    session.markFollowing();
    const followsGap = session.goneBelow > 1 && session.goneBelow === event.serial?.number;
    // Nobody forgets the events of the last Lamport times.
    const isRemembered = clocks.event.time - savedTime <= options.eventBufferSlots + 1;
    const mayHaveMissedTimes = event.lamportTime > savedTime + 1n;
    if (followsGap && mayHaveMissedTimes && !isRemembered) this.#countLoss("uncounted", nowMs);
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
    const session = serial && this.#sessions.find(serial.run);
    if (serial && session) this.#savePosition(session, serial.number + 1);
    if (!event.isShown) return;
    this.#context.measure("user-event", 1, name);
    this.#pipeline.raise({ kind: "user", lamportTime, name, payload, coalesce }, nowMs);
  }

  /** Writes the position in a run to the snapshot. While the run resumes, the saved time stands for it. */
  #savePosition({ timestamps, id, state }: SenderSession, next: number): void {
    if (state === "resuming") return;
    const { lastTime, originCluster } = timestamps;
    this.#context.snapshot?.recordRun({
      id,
      next,
      lastTime,
      ...(originCluster !== 0 && { home: originCluster }),
    });
  }

  #countLoss(count: number | "uncounted", nowMs: number): void {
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
