/**
 * The table of runs (`run.ts`).
 *
 * A run is *listed* until an hour after its last event: it counts in summaries, and newcomers are told of it. Then it
 * is *retired*, and sooner if there are too many. The runs of a snapshot are retired too, until another member says how
 * old they are.
 */
import { setBounded } from "../core/bounded-map.ts";
import { LISTED_MS } from "../core/event-ages.ts";
import { mix } from "../core/random-id.ts";
import { RUN_LIMIT, type RunReport } from "../wire/run-codec.ts";
import type { Run } from "./run.ts";

/** A summary has a sum of 16 bits for each bucket of runs. */
export const BUCKET_COUNT = 32;
/** How many retired runs a push/pull names. */
const NAMED_COUNT = 16;

/** All runs that this member knows. */
export class Runs {
  /** When this member last learned something that others may lack. */
  changedMs: number = -Infinity;
  readonly #listed = new Map<number, Run>();
  /** The latest last. */
  readonly #retired = new Map<number, Run>();

  /** The ids of the snapshot's runs that were never listed. */
  readonly #undated = new Set<number>();

  find(id: number): Run | undefined {
    return this.#listed.get(id) ?? this.#retired.get(id);
  }

  isListed({ id }: Run): boolean {
    return this.#listed.has(id);
  }

  /**
   * Whether it was listed and is no longer. Only a new event lists it again. Otherwise members with full tables would
   * push each other's runs out, and compare for ever.
   */
  wasListed({ id }: Run): boolean {
    return this.#retired.has(id) && !this.#undated.has(id);
  }

  /** Adds a run of the snapshot. */
  restore(run: Run): void {
    this.#undated.add(run.id);
    this.retire(run);
  }

  /** Lists a run, of which there is news. */
  list(run: Run, nowMs: number): void {
    this.changedMs = nowMs;
    if (this.isListed(run)) return;
    this.#retired.delete(run.id);
    this.#undated.delete(run.id);
    if (this.#listed.set(run.id, run).size <= RUN_LIMIT) return;
    const [oldest = run] = this.#listed.values();
    this.retire(oldest);
  }

  retire(run: Run): void {
    this.#listed.delete(run.id);
    setBounded(this.#retired, run.id, run, RUN_LIMIT);
  }

  /** The listed runs on which this member can report. Retires those whose time is over. */
  listed(nowMs: number): readonly Run[] {
    for (const run of this.#listed.values()) {
      if (nowMs - run.dates.lastMs > LISTED_MS) this.retire(run);
    }
    return [...this.#listed.values()].filter(({ isReportable }) => isReportable);
  }

  /** @param buckets - one bit for each. */
  listedIn(buckets: number, nowMs: number): readonly Run[] {
    if (buckets === 0) return [];
    return this.listed(nowMs).filter(({ id }) => (buckets >>> (id % BUCKET_COUNT)) & 1);
  }

  /** The summary: one sum over the ids and ends in each bucket. With another salt, different runs that happen to have equal sums get different ones. */
  sums(salt: number, nowMs: number): Uint8Array {
    const view = new DataView(new ArrayBuffer(2 * BUCKET_COUNT));
    for (const { id, window } of this.listed(nowMs)) {
      const at = 2 * (id % BUCKET_COUNT);
      view.setUint16(at, view.getUint16(at) ^ mix(mix(mix(salt, id), id / 2 ** 32), window.end));
    }
    return new Uint8Array(view.buffer);
  }

  /** The latest retired runs. A member that has missed them all may have missed earlier ones too. */
  retiredReports(nowMs: number): readonly RunReport[] {
    const retired = [...this.#retired.values()].filter(({ isReportable }) => isReportable);
    return retired.slice(-NAMED_COUNT).map((run, index) => ({
      ...run.report(-Infinity, nowMs),
      hasUncountedLoss: index === 0 && retired.length > NAMED_COUNT,
    }));
  }
}
