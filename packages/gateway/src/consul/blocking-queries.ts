/**
 * Consul's blocking queries (long polling).
 *
 * A client sends the index (version number) of the last response that it saw, and waits until the
 * response changes. Identical requests share one `Watch`. The `Watch` recomputes the response after
 * a relevant change, and whenever a request arrives or times out. It then responds to every waiting
 * client whose index differs from the response's index. Indexes are compared only for equality, so
 * stale indexes and indexes from other agents need no special handling.
 *
 * Source: https://developer.hashicorp.com/consul/api-docs/features/blocking
 */
import { QueryIndexes } from "./query-indexes.ts";

export interface BlockingQuery<Change> {
  /** Requests with the same key share one response. */
  readonly key: string;
  /** Checks whether a change can affect the response. */
  readonly dependsOn: (change: Change) => boolean;
  readonly render: () => Promise<string>;
  /** Returns extra state that affects the index but is not part of the response body. */
  readonly hiddenState?: (() => string) | undefined;
}

export interface IndexedResponse {
  readonly body: string;
  readonly index: number;
}

/** The blocking parameters of a request. */
interface Wait {
  /** The last index that the client saw. With 0, the request does not block. */
  readonly index: number;
  readonly waitMs: number;
  /** Aborted when the client disconnects, which rejects the pending read. */
  readonly disconnected: AbortSignal;
}

export class BlockingQueries<Change> {
  readonly #indexes = new QueryIndexes();
  readonly #watches = new Map<string, Watch<Change>>();
  readonly #semaphore: Semaphore;

  /** @param waitForTimeSlice - waits for a time slice in which to compute a response. */
  constructor(waitForTimeSlice: () => Promise<void>) {
    this.#semaphore = new Semaphore(waitForTimeSlice);
  }

  /**
   * Returns the query's response once its index differs from `wait.index`, or after `wait.waitMs`.
   * Rejects if computing the response fails.
   */
  async read(query: BlockingQuery<Change>, wait: Wait): Promise<IndexedResponse> {
    wait.disconnected.throwIfAborted();
    const { key } = query;
    const watch =
      this.#watches.get(key) ??
      new Watch(query, this.#indexes, this.#semaphore, () => this.#watches.delete(key));
    if (!watch.hasReaders) watch.query = query;
    this.#watches.set(key, watch);
    return watch.read(wait);
  }

  get hasReaders(): boolean {
    for (const watch of this.#watches.values()) if (watch.hasReaders) return true;
    return false;
  }

  noteChange(change: Change): void {
    for (const watch of this.#watches.values()) {
      if (watch.hasReaders && watch.query.dependsOn(change)) watch.refresh();
    }
  }
}

/**
 * The maximum number of responses that are computed concurrently. A large response occupies
 * megabytes of memory while its computation yields to other work.
 */
const CONCURRENCY_LIMIT = 4;

class Semaphore {
  readonly #waitForTimeSlice: () => Promise<void>;
  readonly #waiting: (() => void)[] = [];
  #count = 0;

  constructor(waitForTimeSlice: () => Promise<void>) {
    this.#waitForTimeSlice = waitForTimeSlice;
  }

  /**
   * Waits for a semaphore permit, and then until the event loop has time for more request handling.
   * The caller must call `release` afterwards.
   */
  async acquire(): Promise<void> {
    if (this.#count < CONCURRENCY_LIMIT) this.#count += 1;
    else await new Promise<void>((resolve) => this.#waiting.push(resolve));
    await this.#waitForTimeSlice();
  }

  release(): void {
    const next = this.#waiting.shift();
    if (next === undefined) this.#count -= 1;
    else next();
  }
}

/**
 * A response that takes longer than this to compute is followed by a cooldown of `COOLDOWN_FACTOR`
 * times the computation time. A large cluster changes constantly, so without the cooldown the CPU
 * would be kept busy rebuilding megabytes of health checks. A request without an index does not
 * wait for the cooldown.
 */
const COSTLY_MS = 10;
const COOLDOWN_FACTOR = 4;
const MAX_COOLDOWN_MS = 1_000;

interface Reader {
  /**
   * The index that the client last saw. The client waits until the response has a different index.
   */
  index: number;
  readonly resolve: (response: IndexedResponse) => void;
  readonly reject: (error: unknown) => void;
}

/**
 * A watch outlives its last reader until its cooldown has ended. Otherwise a lone client, which
 * leaves with each response, would never wait for a cooldown.
 */
class Watch<Change> {
  query: BlockingQuery<Change>;
  readonly #indexes: QueryIndexes;
  readonly #semaphore: Semaphore;
  readonly #readers = new Set<Reader>();
  readonly #onUnused: () => void;
  #isDue = false;
  /** Whether a request without an index is waiting for the next computation. */
  #isUrgent = false;
  #isRunning = false;
  #endCooldown: (() => void) | undefined;

  constructor(
    query: BlockingQuery<Change>,
    indexes: QueryIndexes,
    semaphore: Semaphore,
    onUnused: () => void,
  ) {
    this.query = query;
    this.#indexes = indexes;
    this.#semaphore = semaphore;
    this.#onUnused = onUnused;
  }

  get hasReaders(): boolean {
    return this.#readers.size > 0;
  }

  async read({ index, waitMs, disconnected }: Wait): Promise<IndexedResponse> {
    let leave = (): void => {};
    try {
      return await new Promise((resolve, reject) => {
        const reader: Reader = { index, resolve, reject };
        const onDisconnect = (): void => reject(disconnected.reason as Error);
        const timer = setTimeout(() => {
          reader.index = 0;
          this.refresh();
        }, waitMs);
        leave = () => {
          clearTimeout(timer);
          disconnected.removeEventListener("abort", onDisconnect);
          this.#readers.delete(reader);
        };
        disconnected.addEventListener("abort", onDisconnect);
        this.#readers.add(reader);
        if (index === 0) {
          this.#isUrgent = true;
          this.#endCooldown?.();
        }
        this.refresh();
      });
    } finally {
      leave();
      this.#reportIfUnused();
    }
  }

  /** Recomputes the response. Calls during a computation are coalesced into one rerun. */
  refresh(): void {
    this.#isDue = true;
    if (!this.#isRunning) void this.#run();
  }

  async #run(): Promise<void> {
    this.#isRunning = true;
    while (this.#isDue && this.hasReaders) {
      await this.#semaphore.acquire();
      this.#isDue = false;
      this.#isUrgent = false;
      const startMs = performance.now();
      if (this.hasReaders) await this.#respondToReaders();
      this.#semaphore.release();
      const tookMs = performance.now() - startMs;
      if (tookMs > COSTLY_MS) await this.#coolDown(tookMs);
    }
    this.#isRunning = false;
    this.#reportIfUnused();
  }

  async #coolDown(tookMs: number): Promise<void> {
    if (this.#isUrgent) return;
    let timer: NodeJS.Timeout | undefined;
    await new Promise<void>((resolve) => {
      this.#endCooldown = resolve;
      timer = setTimeout(resolve, Math.min(COOLDOWN_FACTOR * tookMs, MAX_COOLDOWN_MS)).unref();
    });
    clearTimeout(timer);
  }

  #reportIfUnused(): void {
    if (!this.#isRunning && !this.hasReaders) this.#onUnused();
  }

  async #respondToReaders(): Promise<void> {
    // Respond only to the clients that are already waiting. A client that arrives during this
    // computation waits for the next one, because this result may predate that client's own write.
    const readers = [...this.#readers];
    try {
      const body = await this.query.render();
      const state = body + (this.query.hiddenState?.() ?? "");
      const response = { body, index: this.#indexes.of(this.query.key, state) };
      for (const reader of readers) if (reader.index !== response.index) reader.resolve(response);
    } catch (error) {
      for (const reader of readers) reader.reject(error);
    }
  }
}
