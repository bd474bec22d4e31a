/**
 * The table of sender sessions (`sender-session.ts`).
 *
 * A session is *active* for an hour after its last event. Active sessions are included in digests
 * and join responses. A session is *retired* after that hour, or earlier if the table is full.
 * Sessions restored from a snapshot stay retired until a peer reports their age.
 */
import { setBounded } from "../core/bounded-map.ts";
import { SESSION_ACTIVE_MS } from "../core/event-retention.ts";
import { murmurMix } from "../core/random-id.ts";
import { SESSION_LIMIT, type SessionReport } from "../wire/session-codec.ts";
import type { SenderSession } from "./sender-session.ts";

/** A summary has a sum of 16 bits for each bucket of runs. */
export const BUCKET_COUNT = 32;
/** How many retired runs a push/pull names. */
const RETIRED_REPORT_LIMIT = 16;

/** All runs that this member knows. */
export class SessionTable {
  /** When this member last learned something that others may lack. */
  changedMs: number = -Infinity;
  readonly #active = new Map<number, SenderSession>();
  /** The latest last. */
  readonly #retired = new Map<number, SenderSession>();

  /** The ids of the snapshot's runs that were never listed. */
  readonly #snapshotOnlyIds = new Set<number>();

  find(id: number): SenderSession | undefined {
    return this.#active.get(id) ?? this.#retired.get(id);
  }

  isActive({ id }: SenderSession): boolean {
    return this.#active.has(id);
  }

  /**
   * Whether it was listed and is no longer. Only a new event lists it again. Otherwise members with full tables would
   * push each other's runs out, and compare for ever.
   */
  wasActive({ id }: SenderSession): boolean {
    return this.#retired.has(id) && !this.#snapshotOnlyIds.has(id);
  }

  /** Adds a run of the snapshot. */
  restore(session: SenderSession): void {
    this.#snapshotOnlyIds.add(session.id);
    this.retire(session);
  }

  /** Lists a run, of which there is news. */
  activate(session: SenderSession, nowMs: number): void {
    this.changedMs = nowMs;
    if (this.isActive(session)) return;
    this.#retired.delete(session.id);
    this.#snapshotOnlyIds.delete(session.id);
    if (this.#active.set(session.id, session).size <= SESSION_LIMIT) return;
    const [oldest = session] = this.#active.values();
    this.retire(oldest);
  }

  retire(session: SenderSession): void {
    this.#active.delete(session.id);
    setBounded(this.#retired, session.id, session, SESSION_LIMIT);
  }

  /** The listed runs on which this member can report. Retires those whose time is over. */
  active(nowMs: number): readonly SenderSession[] {
    for (const session of this.#active.values()) {
      if (nowMs - session.timestamps.lastMs > SESSION_ACTIVE_MS) this.retire(session);
    }
    return [...this.#active.values()].filter(({ isReportable }) => isReportable);
  }

  /** @param buckets - one bit for each. */
  activeInBuckets(buckets: number, nowMs: number): readonly SenderSession[] {
    if (buckets === 0) return [];
    return this.active(nowMs).filter(({ id }) => (buckets >>> (id % BUCKET_COUNT)) & 1);
  }

  /** The summary: one sum over the ids and ends in each bucket. With another salt, different runs that happen to have equal sums get different ones. */
  checksums(salt: number, nowMs: number): Uint8Array {
    const view = new DataView(new ArrayBuffer(2 * BUCKET_COUNT));
    for (const { id, window } of this.active(nowMs)) {
      const at = 2 * (id % BUCKET_COUNT);
      view.setUint16(
        at,
        view.getUint16(at) ^ murmurMix(murmurMix(murmurMix(salt, id), id / 2 ** 32), window.end),
      );
    }
    return new Uint8Array(view.buffer);
  }

  /** The latest retired runs. A member that has missed them all may have missed earlier ones too. */
  retiredReports(nowMs: number): readonly SessionReport[] {
    const retired = [...this.#retired.values()].filter(({ isReportable }) => isReportable);
    return retired.slice(-RETIRED_REPORT_LIMIT).map((session, index) => ({
      ...session.report(-Infinity, nowMs),
      hasUncountedLoss: index === 0 && retired.length > RETIRED_REPORT_LIMIT,
    }));
  }
}
