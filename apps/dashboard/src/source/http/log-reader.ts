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

/** Twice the number of lines that an agent replays. */
const KNOWN_LIMIT = 1_024;
/**
 * Maximum time by which a log line can precede its event. Log timestamps are truncated to seconds,
 * and agents coalesce member events for up to three seconds.
 */
const EARLIER_MS = { member: 5_000, message: 2_000 };

export class LogReader {
  readonly #observer: SourceObserver;
  readonly #suspicions = new SuspicionDeduplicator();
  /** Recent lines, oldest first, used to detect replays. */
  readonly #known = new Set<string>();
  /** Set after a gap, when the agent replays its most recent lines. */
  #mayRepeat = false;
  #eventsSinceMs: number | undefined;
  /** Events parsed from the log, buffered until `#eventsSinceMs` is known. */
  readonly #waiting: Activity[] = [];

  constructor(observer: SourceObserver) {
    this.#observer = observer;
  }

  /** Records when the event stream starts. Later calls are ignored, as reconnects resume by ID. */
  eventsBegin(atMs: number): void {
    this.#eventsSinceMs ??= atMs;
    for (const happening of this.#waiting.splice(0)) this.#backfill(happening);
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
    const happening = readLogLine(line, timeOf(fields["time"]));
    if (happening && this.#suspicions.isNew(happening)) this.#backfill(happening);
    return happening;
  }

  #remember(line: string): void {
    this.#known.add(line);
    const [oldest = ""] = this.#known;
    if (this.#known.size > KNOWN_LIMIT) this.#known.delete(oldest);
  }

  #backfill(happening: Activity): void {
    const earlierMs = "names" in happening ? EARLIER_MS.member : EARLIER_MS.message;
    // Key operations appear only in the log.
    if (happening.kind === "key") this.#observer.happened(happening, true);
    else if (this.#eventsSinceMs === undefined) {
      if (this.#waiting.length < KNOWN_LIMIT) this.#waiting.push(happening);
    } else if (happening.atMs < this.#eventsSinceMs - earlierMs) {
      this.#observer.happened(happening, true);
    }
  }
}
