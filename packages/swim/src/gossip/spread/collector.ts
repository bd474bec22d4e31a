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
const MANY_EVENTS = 12;
/** The collector itself begins a little earlier, because members do not see events at the same moment. */
const COLLECTED_EVENTS = 9;
/** The collector sends after this time, … */
const PAUSE_MS = 50;
/** … and one millisecond more for each piece that arrived recently, but at most after this time. */
const LONGEST_PAUSE_MS = 200;
/** This many events are sent without a further wait. More would save no packets. */
const MOST_GATHERED = 64;
/** An event comes back from the collector within this time: its longest pause, and the way along the ring. */
const RETURN_MS = 1_000;
/** Above this rate, about three events per second, the ring takes the place of regular rounds. */
const SOME_EVENTS = 2;

/** Measures the rate of events, and decides how they are sent. */
export class Collector {
  readonly #rate = new RateMeter(HALF_LIFE_MS);
  #ringMs = -Infinity;
  #manyMs = -Infinity;
  #gatheredCount = 0;

  /** Counts new events. */
  note(count: number, nowMs: number): void {
    this.#rate.note(nowMs, count);
    if (this.gathers(nowMs)) this.#manyMs = nowMs;
  }

  /** Counts events that wait for a fast round. @returns whether they are too many to wait any longer. */
  isFullWith(count: number): boolean {
    this.#gatheredCount += count;
    return this.#gatheredCount >= MOST_GATHERED;
  }

  /** A fast round sends the events that have waited. */
  noteRound(): void {
    this.#gatheredCount = 0;
  }

  /** The ring has brought events, or we have sent some along it. */
  noteRing(nowMs: number): void {
    this.#ringMs = nowMs;
  }

  /**
   * Whether a packet from the collector may still be on its way. We must forward it even if we know all its events
   * already, because they were our own or came by a quicker way.
   */
  mayReturn(nowMs: number): boolean {
    return nowMs - this.#manyMs <= RETURN_MS;
  }

  /** Whether members leave their events to the collector. */
  isUsed(nowMs: number): boolean {
    return this.#rate.amount(nowMs) > MANY_EVENTS;
  }

  /** Whether the collector gathers the events of all others. */
  gathers(nowMs: number): boolean {
    return this.#rate.amount(nowMs) > COLLECTED_EVENTS;
  }

  /** How long the collector gathers events. */
  pauseMs(nowMs: number): number {
    return Math.min(PAUSE_MS + this.#rate.amount(nowMs), LONGEST_PAUSE_MS);
  }

  /** Whether a regular round that has only events can be skipped, because the ring has brought them. */
  skipsRound(intervalMs: number, nowMs: number): boolean {
    return this.#rate.amount(nowMs) > SOME_EVENTS && nowMs - this.#ringMs <= intervalMs;
  }
}
