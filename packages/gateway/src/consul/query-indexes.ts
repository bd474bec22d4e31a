/**
 * The numbers in `X-Consul-Index`.
 *
 * Consul counts the writes to its servers. There is no such count here, so each question gets a new
 * index when its answer differs from the last one. Indexes come from the wall clock, and so they also
 * grow across a restart.
 */
import { createHash, randomInt } from "node:crypto";

/**
 * How many questions are remembered, at about 200 bytes each. One that was forgotten gets a new
 * index, so its reader wakes once without a change.
 */
const QUERY_LIMIT = 16_384;

/** This keeps an index at 14 digits. Lua writes longer numbers with an exponent, and rounds them. */
const INDEXES_PER_MS = 10;
/** So that two agents rarely choose the same index. It is less than the time of a restart. */
const JITTER_MS = 100;

export class QueryIndexes {
  readonly #limit: number;
  /** By the digest of the question. The one that was asked last comes last. */
  readonly #known = new Map<string, { readonly answer: string; readonly index: number }>();
  #latest = 0;

  constructor(limit: number = QUERY_LIMIT) {
    this.#limit = limit;
  }

  /** @returns the same index as last time if the answer is the same, and a higher one otherwise. */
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
