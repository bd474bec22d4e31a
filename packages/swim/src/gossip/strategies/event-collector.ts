/**
 * The *collector*: one member that sends the events of all, while there are many.
 *
 * A single event goes along the ring at once, which takes one datagram for each member. At a hundred events
 * per second that would be several times the traffic of rounds alone. So from about sixteen a second on,
 * each member sends its events only to the first member in the ring. That one gathers them for a moment and
 * sends them along the ring together. The more there are, the longer it gathers, up to a limit.
 *
 * If the collector crashes or stalls, no events come along the ring. Then regular rounds and the repair bring
 * them, until the collector is suspected and the next member in the ring takes over.
 *
 * Benefit: many events share each datagram. docs/bench/cluster.md has the figures.
 */
import { RateMeter } from "../../core/rate-meter.ts";

/** The rates below are amounts of a `RateMeter` with this half-life. */
const HALF_LIFE_MS = 500;
/** Members use the collector above this rate: about sixteen events per second. */
const USE_COLLECTOR_THRESHOLD = 12;
/** The collector itself begins a little earlier, because members do not see events at the same moment. */
const BATCHING_THRESHOLD = 9;
/** The collector sends after this time, … */
const MIN_BATCH_DELAY_MS = 50;
/** … and one millisecond more for each piece that arrived recently, but at most after this time. */
const MAX_BATCH_DELAY_MS = 200;
/** This many events are sent without a further wait. More would save no packets. */
const MAX_BATCH_EVENTS = 64;
/** An event comes back from the collector within this time: its longest pause, and the way along the ring. */
const BATCH_IN_FLIGHT_MS = 1_000;
/** Above this rate, about three events per second, the ring takes the place of regular rounds. */
const SKIP_ROUNDS_THRESHOLD = 2;

/** Measures the rate of events, and decides how they are sent. */
export class EventCollector {
  readonly #rate = new RateMeter(HALF_LIFE_MS);
  #lastTreeTrafficMs = -Infinity;
  #lastBatchingMs = -Infinity;
  #batchedCount = 0;

  /** Counts new events. */
  note(count: number, nowMs: number): void {
    this.#rate.note(nowMs, count);
    if (this.isBatching(nowMs)) this.#lastBatchingMs = nowMs;
  }

  /** Counts events that wait for a fast round. @returns whether they are too many to wait any longer. */
  isFullWith(count: number): boolean {
    this.#batchedCount += count;
    return this.#batchedCount >= MAX_BATCH_EVENTS;
  }

  /** A fast round sends the events that have waited. */
  noteRound(): void {
    this.#batchedCount = 0;
  }

  /** The ring has brought events, or we have sent some along it. */
  noteTreeTraffic(nowMs: number): void {
    this.#lastTreeTrafficMs = nowMs;
  }

  /**
   * Whether a packet from the collector may still be on its way. We must forward it even if we know all its events
   * already, because they were our own or came by a quicker way.
   */
  mayHaveBatchInFlight(nowMs: number): boolean {
    return nowMs - this.#lastBatchingMs <= BATCH_IN_FLIGHT_MS;
  }

  /** Whether members leave their events to the collector. */
  isUsed(nowMs: number): boolean {
    return this.#rate.amount(nowMs) > USE_COLLECTOR_THRESHOLD;
  }

  /** Whether the collector gathers the events of all others. */
  isBatching(nowMs: number): boolean {
    return this.#rate.amount(nowMs) > BATCHING_THRESHOLD;
  }

  /** How long the collector gathers events. */
  batchDelayMs(nowMs: number): number {
    return Math.min(MIN_BATCH_DELAY_MS + this.#rate.amount(nowMs), MAX_BATCH_DELAY_MS);
  }

  /** Whether a regular round that has only events can be skipped, because the ring has brought them. */
  skipsRound(intervalMs: number, nowMs: number): boolean {
    return (
      this.#rate.amount(nowMs) > SKIP_ROUNDS_THRESHOLD &&
      nowMs - this.#lastTreeTrafficMs <= intervalMs
    );
  }
}
