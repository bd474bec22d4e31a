/**
 * Lets a request wait until its answer changes.
 *
 * All readers of one question share a watch. The watch makes the answer anew when a reader arrives,
 * when a reader's time is up, and after a change that may concern it. Then each reader whose index
 * is not that of the answer gets it. So an old index and an index from another agent need no rules
 * of their own.
 *
 * Source: https://developer.hashicorp.com/consul/api-docs/features/blocking
 */
import { setTimeout as delay } from "node:timers/promises";
import { QueryIndexes } from "./query-indexes.ts";

/** What a request asks for. */
export interface BlockingQuery<Change> {
  /** The same for all requests that get the same answer. */
  readonly key: string;
  /** Whether the answer may be another one after this change. */
  readonly dependsOn: (change: Change) => boolean;
  readonly answer: () => Promise<string>;
  /** The index also changes with this text, which the answer does not show. */
  readonly unshown?: (() => string) | undefined;
}

export interface IndexedResponse {
  readonly body: string;
  readonly index: number;
}

/** How a request wants to wait. */
export interface Wait {
  /** The index of the answer that the client has. With 0 it does not wait. */
  readonly index: number;
  readonly waitMs: number;
  /** Ends the wait, with a rejection, when the client has gone. */
  readonly gone: AbortSignal;
}

export class BlockingQueries<Change> {
  readonly #indexes = new QueryIndexes();
  readonly #watches = new Map<string, Watch<Change>>();
  readonly #semaphore: Semaphore;

  /** @param takeTurn - resolves when an answer may be made without delaying other work. */
  constructor(takeTurn: () => Promise<void>) {
    this.#semaphore = new Semaphore(takeTurn);
  }

  /** @throws the error of the question's `answer`. */
  async read(question: BlockingQuery<Change>, wait: Wait): Promise<IndexedResponse> {
    const { key } = question;
    const watch = this.#watches.get(key) ?? new Watch(question, this.#indexes, this.#semaphore);
    this.#watches.set(key, watch);
    try {
      return await watch.read(wait);
    } finally {
      if (!watch.hasReaders && this.#watches.get(key) === watch) this.#watches.delete(key);
    }
  }

  get hasReaders(): boolean {
    return this.#watches.size > 0;
  }

  noteChange(change: Change): void {
    for (const watch of this.#watches.values()) {
      if (watch.question.dependsOn(change)) watch.refresh();
    }
  }
}

/** How many answers are made at a time. A long one pauses for other work, and holds megabytes meanwhile. */
const CONCURRENCY_LIMIT = 4;

class Semaphore {
  readonly #takeTurn: () => Promise<void>;
  readonly #waiting: (() => void)[] = [];
  #count = 0;

  constructor(takeTurn: () => Promise<void>) {
    this.#takeTurn = takeTurn;
  }

  /** Resolves when an answer may be made. Call `leave` after that. */
  async acquire(): Promise<void> {
    if (this.#count < CONCURRENCY_LIMIT) this.#count += 1;
    else await new Promise<void>((resolve) => this.#waiting.push(resolve));
    await this.#takeTurn();
  }

  release(): void {
    const next = this.#waiting.shift();
    if (next === undefined) this.#count -= 1;
    else next();
  }
}

/**
 * An answer that took longer than `COSTLY_MS` is made again only after `REST_FACTOR` times as long.
 * In a large cluster something changes all the time, and the list of all checks has megabytes.
 */
const COSTLY_MS = 10;
const COOLDOWN_FACTOR = 4;
const MAX_COOLDOWN_MS = 1_000;

interface Reader {
  /** The index of the answer that it does not want. */
  index: number;
  readonly resolve: (answer: IndexedResponse) => void;
  readonly reject: (error: unknown) => void;
}

class Watch<Change> {
  readonly question: BlockingQuery<Change>;
  readonly #indexes: QueryIndexes;
  readonly #semaphore: Semaphore;
  readonly #readers = new Set<Reader>();
  #isDue = false;
  #isRunning = false;

  constructor(question: BlockingQuery<Change>, indexes: QueryIndexes, semaphore: Semaphore) {
    this.question = question;
    this.#indexes = indexes;
    this.#semaphore = semaphore;
  }

  get hasReaders(): boolean {
    return this.#readers.size > 0;
  }

  async read({ index, waitMs, gone }: Wait): Promise<IndexedResponse> {
    gone.throwIfAborted();
    let leave = (): void => {};
    try {
      return await new Promise((resolve, reject) => {
        const reader: Reader = { index, resolve, reject };
        const onGone = (): void => reject(gone.reason as Error);
        const timer = setTimeout(() => {
          reader.index = 0;
          this.refresh();
        }, waitMs);
        leave = () => {
          clearTimeout(timer);
          gone.removeEventListener("abort", onGone);
          this.#readers.delete(reader);
        };
        gone.addEventListener("abort", onGone);
        this.#readers.add(reader);
        this.refresh();
      });
    } finally {
      leave();
    }
  }

  /** Makes the answer anew. Calls that come meanwhile share the next time. */
  refresh(): void {
    this.#isDue = true;
    if (!this.#isRunning) void this.#run();
  }

  async #run(): Promise<void> {
    this.#isRunning = true;
    while (this.#isDue && this.hasReaders) {
      await this.#semaphore.acquire();
      this.#isDue = false;
      const startMs = performance.now();
      if (this.hasReaders) await this.#respondToReaders();
      this.#semaphore.release();
      const tookMs = performance.now() - startMs;
      if (tookMs > COSTLY_MS) {
        await delay(Math.min(COOLDOWN_FACTOR * tookMs, MAX_COOLDOWN_MS), undefined, { ref: false });
      }
    }
    this.#isRunning = false;
  }

  async #respondToReaders(): Promise<void> {
    // A reader that arrives later may have changed something first, and must see that.
    const readers = [...this.#readers];
    try {
      const body = await this.question.answer();
      const whole = body + (this.question.unshown?.() ?? "");
      const answer = { body, index: this.#indexes.of(this.question.key, whole) };
      for (const reader of readers) if (reader.index !== answer.index) reader.resolve(answer);
    } catch (error) {
      for (const reader of readers) reader.reject(error);
    }
  }
}
