/** The agent's log: one feed for each level that somebody reads. */
import { RecordFeed } from "../records/record-feed.ts";

/** How long a log is kept without readers, in milliseconds, so that they can come back. */
export const IDLE_TIMEOUT_MS = 60_000;

/** Writes the lines of one level into a feed, beginning with the last ones. */
export interface LogSource {
  /** Why there are no lines; empty if there are. */
  readonly disconnectReason: string;
  close(): Promise<void>;
}

interface OpenLog {
  readonly feed: RecordFeed;
  readonly source: Promise<LogSource>;
  unreadSinceMs: number;
}

/** Opens a log when somebody asks for it, and closes it when nobody reads it any more. */
export class LogFeeds {
  readonly #open: (level: string, feed: RecordFeed) => Promise<LogSource>;
  readonly #logs = new Map<string, OpenLog>();
  #timer: NodeJS.Timeout | undefined;

  constructor(open: (level: string, feed: RecordFeed) => Promise<LogSource>) {
    this.#open = open;
  }

  /** @returns the lines of this level and above, and the reason if there are none. */
  async read(level: string): Promise<{ readonly feed: RecordFeed; readonly fault: string }> {
    const { feed, source } = this.#logs.get(level) ?? this.#start(level);
    return { feed, fault: (await source).disconnectReason };
  }

  async close(): Promise<void> {
    clearInterval(this.#timer);
    await Promise.all([...this.#logs.keys()].map((level) => this.#end(level)));
  }

  #start(level: string): OpenLog {
    const feed = new RecordFeed(Date.now() * 1_000);
    const log = { feed, source: this.#open(level, feed), unreadSinceMs: performance.now() };
    this.#logs.set(level, log);
    this.#timer ??= setInterval(() => this.#closeIdle(), IDLE_TIMEOUT_MS / 4).unref();
    return log;
  }

  #closeIdle(): void {
    const nowMs = performance.now();
    for (const [level, log] of this.#logs) {
      if (log.feed.readerCount > 0) log.unreadSinceMs = nowMs;
      else if (nowMs - log.unreadSinceMs > IDLE_TIMEOUT_MS) void this.#end(level);
    }
  }

  async #end(level: string): Promise<void> {
    const log = this.#logs.get(level);
    this.#logs.delete(level);
    log?.feed.close();
    await (await log?.source)?.close();
  }
}
