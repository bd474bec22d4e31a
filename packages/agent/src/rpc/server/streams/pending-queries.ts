/**
 * Tracks, by ID, the received queries that a client can still respond to.
 *
 * Source: RPC specification §5.1 (respond) and §6 (ID).
 */
import type { QueryEvent } from "@x/serf";
import { eventBytes } from "@x/serf/node/internal";

/**
 * A query larger than this is stored without its name, sender name and payload. This saves memory,
 * and responding does not need those fields.
 */
const RETAINED_BYTES_LIMIT = 512;
const NO_CONTENT = { name: "", sourceNode: "", payload: new Uint8Array(0) };

interface PendingQuery {
  readonly event: QueryEvent;
  readonly deadlineMs: number;
}

export class PendingQueries {
  readonly #limit: number;
  readonly #byId = new Map<bigint, PendingQuery>();
  #lastId = 0n;

  constructor(limit: number) {
    this.#limit = limit;
  }

  get size(): number {
    return this.#byId.size;
  }

  /** Stores a query and returns the ID that the client must use to respond. IDs count up from 1. */
  register(event: QueryEvent, deadlineMs: number, nowMs: number): bigint {
    if (this.#byId.size >= this.#limit) this.#evict(nowMs);
    this.#lastId += 1n;
    const kept = eventBytes(event) > RETAINED_BYTES_LIMIT ? { ...event, ...NO_CONTENT } : event;
    this.#byId.set(this.#lastId, { event: kept, deadlineMs });
    return this.#lastId;
  }

  /**
   * Returns the query with this ID, unless its deadline has passed. A query is kept even after a
   * response, so that a second response is rejected as a duplicate and not as an unknown ID.
   */
  find(id: bigint, nowMs: number): QueryEvent | undefined {
    const pending = this.#byId.get(id);
    if (pending === undefined) return undefined;
    if (nowMs < pending.deadlineMs) return pending.event;
    this.#byId.delete(id);
    return undefined;
  }

  clear(): void {
    this.#byId.clear();
  }

  #evict(nowMs: number): void {
    for (const [id, { deadlineMs }] of this.#byId) {
      if (deadlineMs <= nowMs) this.#byId.delete(id);
    }
    if (this.#byId.size < this.#limit) return;
    const [oldest] = this.#byId.keys();
    if (oldest !== undefined) this.#byId.delete(oldest);
  }
}
