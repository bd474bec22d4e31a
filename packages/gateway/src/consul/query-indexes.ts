/**
 * Generates `X-Consul-Index` values.
 *
 * Consul uses a global write counter, which a gossip cluster lacks. Instead, each query gets a new
 * index when its response changes. Indexes follow the wall clock, so they increase across restarts.
 */
import { createHash, randomInt } from "node:crypto";

/** The LRU cache size, at about 200 bytes per query. An eviction causes one spurious wake-up. */
const QUERY_LIMIT = 16_384;

/** Keeps indexes within 14 digits, because Lua rounds longer numbers when it formats them. */
const INDEXES_PER_MS = 10;
/** Jitter makes collisions between agents unlikely. It must be shorter than a restart. */
const JITTER_MS = 100;

export class QueryIndexes {
  readonly #limit: number;
  /** Keyed by query digest, and ordered from least to most recently used. */
  readonly #known = new Map<string, { readonly answer: string; readonly index: number }>();
  #latest = 0;

  constructor(limit: number = QUERY_LIMIT) {
    this.#limit = limit;
  }

  /** Returns the previous index if the response is unchanged, and a higher index otherwise. */
  of(questionText: string, answerText: string): number {
    const [question, answer] = [digest(questionText), digest(answerText)];
    const known = this.#known.get(question);
    const index = known?.answer === answer ? known.index : this.#next();
    this.#known.delete(question);
    this.#known.set(question, { answer, index });
    const [oldest = ""] = this.#known.keys();
    if (this.#known.size > this.#limit) this.#known.delete(oldest);
    return index;
  }

  #next(): number {
    const fromClock = Date.now() * INDEXES_PER_MS + randomInt(JITTER_MS * INDEXES_PER_MS);
    this.#latest = Math.max(this.#latest + 1, fromClock);
    return this.#latest;
  }
}

function digest(text: string): string {
  return createHash("sha256").update(text).digest("base64");
}
