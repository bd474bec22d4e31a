/**
 * Deduplicates the agent's log lines and backfills the timeline from them.
 *
 * Most changes appear in both the event stream and the log. Events have more detail, so a line is
 * added to the timeline only if it predates the event stream or has no equivalent event.
 */
import type { Activity, SourceObserver } from "../cluster-source.ts";
import { fieldsOf, textOf, timeOf } from "./gateway-records.ts";
import { readLogLine } from "./log-parser.ts";
import { SuspicionDeduplicator } from "./suspicion-deduplicator.ts";

/**
 * How many recent lines are remembered in order to detect duplicates. This is twice the 512 lines
 * that an agent replays to a new log subscriber.
 */
const KNOWN_LIMIT = 1_024;
/**
 * Maximum time by which a log line's timestamp can precede that of the corresponding event, for
 * member events and for user events and queries (`message`). Log timestamps are truncated to
 * seconds, and agents delay member events by up to three seconds to coalesce them.
 */
const EARLIER_MS = { member: 5_000, message: 2_000 };

export class LogReader {
  readonly #observer: SourceObserver;
  readonly #suspicions = new SuspicionDeduplicator();
  /** Recent lines, oldest first, used to recognise lines that the agent sends a second time. */
  readonly #known = new Set<string>();
  /**
   * Whether the next lines may be duplicates. After a gap in the log stream, the agent replays its
   * most recent lines.
   */
  #mayRepeat = false;
  #eventsSinceMs: number | undefined;
  /** Events parsed from the log, buffered until `#eventsSinceMs` is known. */
  readonly #waiting: Activity[] = [];

  constructor(observer: SourceObserver) {
    this.#observer = observer;
  }

  /**
   * Records the time from which the event stream covers the cluster's history. Only the first call
   * counts, because a reconnected stream resumes where it left off.
   */
  eventsBegin(atMs: number): void {
    this.#eventsSinceMs ??= atMs;
    for (const activity of this.#waiting.splice(0)) this.#backfill(activity);
  }

  /** Handles a `/v1/logs` record. Returns the event that a new line describes, if there is one. */
  read(record: unknown): Activity | undefined {
    const fields = fieldsOf(record);
    if (fields["event"] === "gap") {
      this.#mayRepeat = true;
      return undefined;
    }
    const line = textOf(fields["line"]);
    if (this.#mayRepeat && this.#known.has(line)) return undefined;
    this.#mayRepeat = false;
    this.#remember(line);
    this.#observer.logged(line);
    const activity = readLogLine(line, timeOf(fields["time"]));
    if (activity && this.#suspicions.isNew(activity)) this.#backfill(activity);
    return activity;
  }

  #remember(line: string): void {
    this.#known.add(line);
    const [oldest = ""] = this.#known;
    if (this.#known.size > KNOWN_LIMIT) this.#known.delete(oldest);
  }

  #backfill(activity: Activity): void {
    const earlierMs = "names" in activity ? EARLIER_MS.member : EARLIER_MS.message;
    // Key operations appear only in the log.
    if (activity.kind === "key") this.#observer.happened(activity, true);
    else if (this.#eventsSinceMs === undefined) {
      if (this.#waiting.length < KNOWN_LIMIT) this.#waiting.push(activity);
    } else if (activity.atMs < this.#eventsSinceMs - earlierMs) {
      this.#observer.happened(activity, true);
    }
  }
}
