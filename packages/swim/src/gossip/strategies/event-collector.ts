/**
 * Batches the whole cluster's events at one member, the *collector*, when the event rate is high.
 *
 * Broadcasting an event on its own costs one datagram per member. At a hundred events per second,
 * that is several times the traffic of standard gossip. Above about sixteen events per second,
 * members therefore send their events only to the first member on the ring, which broadcasts them
 * in batches. The batch delay grows with the event rate, up to a limit.
 *
 * If the collector crashes or stalls, periodic rounds and anti-entropy deliver the events until the
 * collector is suspected and the next member on the ring takes over.
 *
 * Measurements: docs/internals/benchmarks/simulation.md#eager-gossip-under-load. This test fails
 * without the mechanism: `tools/scenarios/test/steady-events.sim.long.test.ts`, "are batched at 100
 * per second, with a median latency below 500 ms".
 */
import { RateMeter } from "../../core/rate-meter.ts";

/** The half-life of the event `RateMeter`. The thresholds below are values of that meter. */
const HALF_LIFE_MS = 500;
/**
 * Members send their events to the collector while the event `RateMeter` is above this value, which
 * corresponds to about sixteen events per second.
 */
const USE_COLLECTOR_THRESHOLD = 12;
/**
 * The collector batches events while its `RateMeter` is above this value, which corresponds to
 * about twelve events per second.
 *
 * The value is lower than `USE_COLLECTOR_THRESHOLD`, because the collector must already be batching
 * when members start sending to it. The margin allows for members that measure a slightly higher
 * rate than the collector does.
 */
const BATCHING_THRESHOLD = 9;
/**
 * The base delay between the collector's batches. A full batch is sent sooner. Each recent event,
 * as counted by the `RateMeter`, adds one millisecond to the delay.
 */
const MIN_BATCH_DELAY_MS = 50;
const MAX_BATCH_DELAY_MS = 200;
/** A batch is flushed early at this size, because a larger batch would not save packets. */
const MAX_BATCH_EVENTS = 64;
/** An upper bound on the collector's batch delay plus the delivery time along the tree. */
const BATCH_IN_FLIGHT_MS = 1_000;
/**
 * Periodic gossip rounds may be skipped while the event `RateMeter` is above this value, which
 * corresponds to about three events per second.
 */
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

  /** Adds `count` events to the current batch and returns whether the batch is full. */
  addToBatch(count: number): boolean {
    this.#batchedCount += count;
    return this.#batchedCount >= MAX_BATCH_EVENTS;
  }

  /** Resets the batch size when an eager round sends the batch. */
  noteRound(): void {
    this.#batchedCount = 0;
  }

  /** Records that events were sent or received along the tree. */
  noteTreeTraffic(nowMs: number): void {
    this.#lastTreeTrafficMs = nowMs;
  }

  /**
   * Whether a batch from the collector may still arrive. If so, we must forward even packets that
   * contain only events we have already seen, because the members in our subtree may not have them.
   */
  mayHaveBatchInFlight(nowMs: number): boolean {
    return nowMs - this.#lastBatchingMs <= BATCH_IN_FLIGHT_MS;
  }

  /** Whether the event rate is high enough to route events through the collector. */
  isUsed(nowMs: number): boolean {
    return this.#rate.amount(nowMs) > USE_COLLECTOR_THRESHOLD;
  }

  /** Whether the event rate is high enough for the collector to batch. */
  isBatching(nowMs: number): boolean {
    return this.#rate.amount(nowMs) > BATCHING_THRESHOLD;
  }

  /** Returns how long the collector waits before sending a batch. */
  batchDelayMs(nowMs: number): number {
    return Math.min(MIN_BATCH_DELAY_MS + this.#rate.amount(nowMs), MAX_BATCH_DELAY_MS);
  }

  /**
   * Whether to skip a periodic round that would carry only events, because the tree is already
   * delivering them.
   */
  skipsRound(intervalMs: number, nowMs: number): boolean {
    return (
      this.#rate.amount(nowMs) > SKIP_ROUNDS_THRESHOLD &&
      nowMs - this.#lastTreeTrafficMs <= intervalMs
    );
  }
}
