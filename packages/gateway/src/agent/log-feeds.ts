/** Shares one feed per log level among all clients that stream the agent's log. */
import { RecordFeed } from "../records/record-feed.ts";

/** How long a feed stays open without readers, so that a reconnecting client can resume. */
export const IDLE_TIMEOUT_MS = 60_000;

/** Writes log lines into a feed, starting with the recent backlog. */
export interface LogSource {
  /** Why the source is disconnected, or an empty string while it is connected. */
  readonly disconnectReason: string;
  close(): Promise<void>;
}

interface OpenLog {
  readonly feed: RecordFeed;
  readonly source: Promise<LogSource>;
  unreadSinceMs: number;
}

/** Opens log feeds on demand and closes them when idle. */
export class LogFeeds {
  readonly #open: (level: string, feed: RecordFeed) => Promise<LogSource>;
  readonly #logs = new Map<string, OpenLog>();
  #timer: NodeJS.Timeout | undefined;

  constructor(open: (level: string, feed: RecordFeed) => Promise<LogSource>) {
    this.#open = open;
  }

  /**
   * Returns the feed of log lines at this level and above. `errorMessage` says why the log's source
   * is disconnected, and is empty while the source is connected.
   */
  async read(level: string): Promise<{ readonly feed: RecordFeed; readonly errorMessage: string }> {
    const log = this.#logs.get(level) ?? this.#start(level);
    // A client that polls has no open reader between its requests.
    log.unreadSinceMs = performance.now();
    return { feed: log.feed, errorMessage: (await log.source).disconnectReason };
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
