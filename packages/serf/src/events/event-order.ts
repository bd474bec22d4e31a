/**
 * Delivers user events in the order of their Lamport times, as far as a short wait allows.
 *
 * Events carry no sender. But the times of one sender grow, so this order is also that of each sender. An event
 * waits for two reasons:
 *
 * - There is a gap before it (`event-gaps.ts`). It waits until the gap is closed, or a few rounds old.
 * - Several members send many events at once. Then one member's event may fill the time of another's that is
 *   still on its way, and no gap shows. A copy on a ping can overtake the events that wait at the collector. So
 *   each event waits a little longer than the collector gathers, which depends on the rate.
 *
 * After a wait, thousands of events may be ready together. They are delivered in slices, so that readers with a
 * limited queue get time to read.
 *
 * A single event in a quiet cluster does not wait. An event that comes too late for its place is still delivered.
 *
 * Benefit: docs/architecture.md, "Order".
 *
 * Deviation: the reference delivers events as they arrive, and a burst arrives newest first.
 */
import type { Timer } from "@x/swim";
import { eventBytes } from "../core/event-bytes.ts";
import type { SerfContext } from "../serf-context.ts";
import type { UserEvent } from "../serf-event.ts";
import type { EventGaps } from "./event-gaps.ts";
import { countBefore } from "./event-log.ts";

/** How many rounds an event waits for a gap. In this time two other members are asked for it. */
const GAP_WAIT_ROUNDS = 3;
/** An event is *recent* for this long. */
const RECENT_MS = 1_000;
/** Events are *many* if this many are recent. That is a little below what starts the collector. */
const MANY_COUNT = 12;
/** For this long after two events shared a time, we assume that several members send. */
const SEVERAL_SENDERS_MS = 10_000;
/** How long each of many events waits before we know of several senders: time for the packets of one round. */
const ONE_SENDER_WAIT_MS = 10;
/** With several senders it waits this long, and one millisecond more for each recent event, … */
const SEVERAL_SENDERS_WAIT_MS = 100;
/** … but for at most this many. */
const COUNTED_LIMIT = 200;
/** At most this many events are delivered within this time. */
const SLICE_COUNT = 256;
const SLICE_MS = 10;
/** The most bytes of waiting events. Beyond it the earliest is delivered without a wait. */
export const HELD_BYTES_LIMIT: number = 4 * 1_048_576;

interface HeldEvent {
  readonly lamportTime: UserEvent["lamportTime"];
  readonly event: UserEvent;
  readonly readyMs: number;
}

/** How an event has come. */
export interface Arrival {
  /** Whether earlier events of its sender may still be on another way: not if it is our own, or was repaired. */
  readonly mayHaveOvertaken: boolean;
  /** Whether another event has the same Lamport time. */
  readonly sharesTime: boolean;
}

/** See the head of this file. */
export class EventOrder {
  readonly #context: SerfContext;
  readonly #gaps: EventGaps;
  readonly #deliver: (event: UserEvent, nowMs: number) => void;
  /** By time, and those of one time in the order of arrival. */
  readonly #held: HeldEvent[] = [];
  #heldBytes = 0;
  #timer: Timer | undefined;
  /** When the recent events arrived, oldest first. */
  readonly #arrivalsMs: number[] = [];
  #sharedMs = -Infinity;
  #slice = { endMs: -Infinity, count: 0 };

  constructor(
    context: SerfContext,
    gaps: EventGaps,
    deliver: (event: UserEvent, nowMs: number) => void,
  ) {
    this.#context = context;
    this.#gaps = gaps;
    this.#deliver = deliver;
  }

  add(event: UserEvent, { mayHaveOvertaken, sharesTime }: Arrival, nowMs: number): void {
    if (sharesTime) this.#sharedMs = nowMs;
    this.#noteArrival(nowMs);
    const { lamportTime } = event;
    const readyMs = mayHaveOvertaken ? nowMs + this.#waitMs(nowMs) : nowMs;
    this.#held.splice(countBefore(this.#held, lamportTime + 1n), 0, {
      lamportTime,
      event,
      readyMs,
    });
    this.#heldBytes += eventBytes(event);
    this.release(nowMs);
  }

  /** Delivers the events that need not wait any longer. Call it when a gap was closed without an event. */
  release(nowMs: number): void {
    const gapWaitMs = GAP_WAIT_ROUNDS * this.#context.options.swim.gossipIntervalMs;
    for (let [first] = this.#held; first !== undefined; [first] = this.#held) {
      const gapMs = this.#gaps.youngestBeforeMs(first.lamportTime);
      if (nowMs >= this.#slice.endMs) this.#slice = { endMs: nowMs + SLICE_MS, count: 0 };
      const sliceMs = this.#slice.count < SLICE_COUNT ? nowMs : this.#slice.endMs;
      const dueMs = Math.max(first.readyMs, gapMs + gapWaitMs, sliceMs);
      if (dueMs > nowMs && this.#heldBytes <= HELD_BYTES_LIMIT) return this.#waitUntil(dueMs);
      this.#held.shift();
      this.#slice.count += 1;
      this.#heldBytes -= eventBytes(first.event);
      this.#deliver(first.event, nowMs);
    }
  }

  /** On shutdown: delivers everything. */
  flush(nowMs: number): void {
    this.#heldBytes = 0;
    for (const { event } of this.#held.splice(0)) this.#deliver(event, nowMs);
  }

  #waitUntil(dueMs: number): void {
    const { timers } = this.#context;
    if (this.#timer === undefined) this.#timer = timers.set(dueMs, (atMs) => this.release(atMs));
    else if (!this.#timer.isWaiting || this.#timer.dueMs > dueMs) timers.move(this.#timer, dueMs);
  }

  #noteArrival(nowMs: number): void {
    const arrivalsMs = this.#arrivalsMs;
    if (arrivalsMs.push(nowMs) > COUNTED_LIMIT) arrivalsMs.shift();
    while (nowMs - (arrivalsMs[0] ?? nowMs) > RECENT_MS) arrivalsMs.shift();
  }

  #waitMs(nowMs: number): number {
    const recentCount = this.#arrivalsMs.length;
    if (recentCount < MANY_COUNT) return 0;
    const hasSeveralSenders = nowMs - this.#sharedMs <= SEVERAL_SENDERS_MS;
    return hasSeveralSenders ? SEVERAL_SENDERS_WAIT_MS + recentCount : ONE_SENDER_WAIT_MS;
  }
}
