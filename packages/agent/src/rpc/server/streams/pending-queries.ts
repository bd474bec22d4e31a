/**
 * Tracks, by ID, the received queries that a client can still respond to.
 *
 * Source: RPC specification §5.1 (respond) and §6 (ID).
 */
import type { QueryEvent } from "@x/serf";
import { eventBytes } from "@x/serf/internal";

/** Larger queries are stored without their names and payload, which responding does not need. */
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

  /** @returns the ID for the answer: 1 for the first query, then one more each time. */
  register(event: QueryEvent, deadlineMs: number, nowMs: number): bigint {
    if (this.#byId.size >= this.#limit) this.#makeRoom(nowMs);
    this.#lastId += 1n;
    const kept = eventBytes(event) > RETAINED_BYTES_LIMIT ? { ...event, ...NO_CONTENT } : event;
    this.#byId.set(this.#lastId, { event: kept, deadlineMs });
    return this.#lastId;
  }

  /**
   * An answered query is kept until its deadline, so that a second answer gets the correct error.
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

  #makeRoom(nowMs: number): void {
    for (const [id, { deadlineMs }] of this.#byId) {
      if (deadlineMs <= nowMs) this.#byId.delete(id);
    }
    if (this.#byId.size < this.#limit) return;
    const [oldest] = this.#byId.keys();
    if (oldest !== undefined) this.#byId.delete(oldest);
  }
}
