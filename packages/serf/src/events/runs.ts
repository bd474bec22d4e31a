/**
 * A *run* is one life of a sender. It has a random id, and numbers its events from 1. So a member can say all that it
 * has of a run with two numbers.
 *
 * A run is *listed* until an hour after its last event: it counts in summaries, and newcomers are told of it. Then it
 * is *retired*, as are the runs of a snapshot, whose age is not known.
 */
import { setBounded } from "../core/bounded-map.ts";
import { mix } from "../core/random-id.ts";
import type { LamportTime } from "../serf-event.ts";
import { RUN_LIMIT, type RunReport } from "../wire/run-codec.ts";
import type { LoggedEvent } from "./event-log.ts";

/** How long after its last event a run is listed. */
export const LISTED_MS = 3_600_000;
/** A summary has a sum of 16 bits for each bucket of runs. */
export const BUCKET_COUNT = 32;
/** How many retired runs a push/pull names. */
const NAMED_COUNT = 16;

/** What this member knows of one run. */
export class Run {
  readonly id: number;
  /** The cluster in which it began; `undefined` until we know from which number on we get its events. */
  home: number | undefined;
  /** Earlier numbers are from before our time. */
  first = 1;
  /** All earlier numbers are delivered, lost, or before `first`. */
  next = 1;
  /** All earlier numbers exist. */
  end = 1;
  /** Events with earlier numbers are so old that we have forgotten them, or given them up. */
  gone = 1;
  beganMs: number;
  /** When its last event came, and the Lamport time of that. */
  lastMs: number;
  lastTime: LamportTime = 0n;
  /** The events before `next` that we do not remember came at this moment or earlier. */
  unknownMs: number = -Infinity;
  /** Whether it stands for further runs that we have missed altogether. */
  isVague = false;
  /** The remembered events by number. Those after `next` wait for their turn. */
  readonly events: Map<number, LoggedEvent> = new Map();

  constructor(id: number, nowMs: number) {
    this.id = id;
    this.beganMs = nowMs;
    this.lastMs = nowMs;
  }

  /** The numbers of the events that wait, in order. */
  get waiting(): number[] {
    return [...this.events.keys()].filter((number) => number >= this.next).sort((a, b) => a - b);
  }

  /** The highest number that has waited since this moment or longer. */
  lastWaitingSince(ms: number): number | undefined {
    return this.waiting.findLast(
      (number) => (this.events.get(number)?.receivedMs ?? Infinity) <= ms,
    );
  }

  /** @param sinceMs - from when on the receiver gets this run's events, if it does not know the run yet. */
  report(sinceMs: number, nowMs: number): RunReport {
    const { end, events, first, gone, home = 0, id, lastTime, next } = this;
    const isWhole = this.beganMs >= sinceMs;
    let begin = isWhole ? 1 : sinceMs > this.lastMs ? end : next;
    while ((events.get(begin - 1)?.receivedMs ?? -Infinity) > sinceMs) begin -= 1;
    const isUnknown = begin > 1 && !events.has(begin - 1) && this.unknownMs > sinceMs;
    const ages = { beganAgeMs: nowMs - this.beganMs, lastAgeMs: nowMs - this.lastMs };
    const isVague = isUnknown || (isWhole && this.isVague);
    return { id, home, begin, first, next, end, gone, lastTime, isVague, ...ages };
  }
}

/** All runs that this member knows. */
export class Runs {
  /** When this member last learned something that others may lack. */
  changedMs: number = -Infinity;
  readonly #listed = new Map<number, Run>();
  /** The latest last. */
  readonly #retired = new Map<number, Run>();

  find(id: number): Run | undefined {
    return this.#listed.get(id) ?? this.#retired.get(id);
  }

  isListed({ id }: Run): boolean {
    return this.#listed.has(id);
  }

  /** Lists a run, of which there is news. */
  list(run: Run, nowMs: number): void {
    this.changedMs = nowMs;
    if (this.isListed(run)) return;
    this.#retired.delete(run.id);
    const [oldest] = this.#listed.set(run.id, run).values();
    if (oldest !== undefined && this.#listed.size > RUN_LIMIT) this.retire(oldest);
  }

  retire(run: Run): void {
    this.#listed.delete(run.id);
    setBounded(this.#retired, run.id, run, RUN_LIMIT);
  }

  /** The listed runs whose beginning is known. Retires those whose time is over. */
  listed(nowMs: number): readonly Run[] {
    for (const run of this.#listed.values()) if (nowMs - run.lastMs > LISTED_MS) this.retire(run);
    return [...this.#listed.values()].filter(({ home }) => home !== undefined);
  }

  /** With another salt, different runs that happen to have equal sums get different ones. */
  sums(salt: number, nowMs: number): Uint8Array {
    const view = new DataView(new ArrayBuffer(2 * BUCKET_COUNT));
    for (const { end, id } of this.listed(nowMs)) {
      const at = 2 * (id % BUCKET_COUNT);
      view.setUint16(at, view.getUint16(at) ^ mix(mix(mix(salt, id), id / 2 ** 32), end));
    }
    return new Uint8Array(view.buffer);
  }

  /** The latest retired runs. A member that has missed them all may have missed earlier ones too. */
  retiredReports(nowMs: number): readonly RunReport[] {
    const retired = [...this.#retired.values()].filter(({ home }) => home !== undefined);
    return retired.slice(-NAMED_COUNT).map((run, index) => ({
      ...run.report(-Infinity, nowMs),
      gone: nowMs - run.lastMs > LISTED_MS ? run.end : run.gone,
      isVague: index === 0 && retired.length > NAMED_COUNT,
    }));
  }
}
