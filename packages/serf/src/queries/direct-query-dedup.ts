/**
 * A sliding anti-replay window for direct queries, keyed by session and sequence number.
 *
 * Queries can arrive out of order, so each sequence number is stored for a minute. After it
 * expires, that number and all lower numbers of the session are rejected. The snapshot stores the
 * highest number of each session.
 */
import { BoundedQueue } from "@x/swim/queue/internal";
import { setBounded } from "../core/bounded-map.ts";
import type { SerfContext } from "../serf-context.ts";
import type { LamportTime } from "../serf-event.ts";
import { SESSION_LIMIT, type EventId } from "../wire/session-codec.ts";

/** For so long a call may come after a later one of its asker. By then its repeats have arrived, or it has ended. */
export const REORDER_WINDOW_MS = 60_000;

interface RequesterSession {
  /** Lower numbers have run, or are too late. */
  floor: number;
  readonly numbers: Set<number>;
  /** The Lamport time of its latest query. */
  lastTime: LamportTime;
}

/** The numbers of the direct queries that have run. */
export class DirectQueryDedup {
  readonly #context: SerfContext;
  /** The latest last. */
  readonly #sessions = new Map<number, RequesterSession>();
  readonly #remembered: BoundedQueue<{ session: RequesterSession; number: number; atMs: number }>;
  /** A run whose queries have earlier times may have been forgotten. */
  #evictedBelow: LamportTime = 0n;

  constructor(context: SerfContext) {
    this.#context = context;
    this.#remembered = new BoundedQueue({ count: context.options.queryBufferLimit });
    const { calls = [], queryLamportTime: lastTime = 0n } = context.environment.recovered ?? {};
    for (const { number, run: id } of calls) {
      this.#sessions.set(id, { floor: number + 1, numbers: new Set(), lastTime });
    }
    if (calls.length >= SESSION_LIMIT) this.#evictedBelow = lastTime;
  }

  /** Remembers a new query. That of an unknown run is too old if a gossiped one with its time would be. */
  admit(
    { number, run: id }: EventId,
    lamportTime: LamportTime,
    nowMs: number,
  ): "new" | "duplicate" | "too-old" {
    const { clocks, options } = this.#context;
    const known = this.#sessions.get(id);
    if (known === undefined) {
      const isOutdated = clocks.query.time - lamportTime > options.queryBufferSlots;
      if (isOutdated || lamportTime < this.#evictedBelow) return "too-old";
    } else if (number < known.floor || known.numbers.has(number)) return "duplicate";
    const session = known ?? { floor: 0, numbers: new Set<number>(), lastTime: 0n };
    session.numbers.add(number);
    session.lastTime = lamportTime < clocks.query.time ? lamportTime : clocks.query.time;
    this.#markRecentlyUsed(id, session);
    this.#evictExpired(nowMs);
    this.#remembered.add({ session, number, atMs: nowMs });
    return "new";
  }

  #markRecentlyUsed(id: number, session: RequesterSession): void {
    if (this.#remembered.newest?.session === session) return;
    if (!this.#sessions.delete(id) && this.#sessions.size === SESSION_LIMIT) {
      const [{ lastTime } = session] = this.#sessions.values();
      if (lastTime > this.#evictedBelow) this.#evictedBelow = lastTime;
    }
    setBounded(this.#sessions, id, session, SESSION_LIMIT);
  }

  #evictExpired(nowMs: number): void {
    const remembered = this.#remembered;
    for (let oldest; (oldest = remembered.oldest);) {
      if (remembered.hasRoom() && nowMs - oldest.atMs <= REORDER_WINDOW_MS) return;
      remembered.take();
      oldest.session.numbers.delete(oldest.number);
      oldest.session.floor = Math.max(oldest.session.floor, oldest.number + 1);
    }
  }
}
