/**
 * Passes the agent's log to the page: each line once, and what only the log tells.
 *
 * Most things that happen are both an event and a line. The log goes further back, but the event
 * says more. So a line counts only if it is older than the events, or if no event tells of it.
 */
import type { Happening, SourceObserver } from "../cluster-source.ts";
import { fieldsOf, textOf, timeOf } from "./gateway-records.ts";
import { readLogLine } from "./log-parser.ts";
import { SuspicionDeduplicator } from "./suspicion-deduplicator.ts";

/** Twice as many as an agent sends again. */
const KNOWN_LIMIT = 1_024;
/**
 * How much earlier than its event a line may be dated. Lines have whole seconds, and agents collect
 * changes of members for up to three seconds before they report them.
 */
const EARLIER_MS = { member: 5_000, message: 2_000 };

export class LogReader {
  readonly #observer: SourceObserver;
  readonly #suspicions = new SuspicionDeduplicator();
  /** The last lines, the oldest first. */
  readonly #known = new Set<string>();
  /** After a gap, the log begins again with the agent's last lines. */
  #mayRepeat = false;
  #eventsSinceMs: number | undefined;
  /** What the log has told before `#eventsSinceMs` was known. */
  readonly #waiting: Happening[] = [];

  constructor(observer: SourceObserver) {
    this.#observer = observer;
  }

  /** Says from when on there are events. Only the first call counts, since their stream has ids. */
  eventsBegin(atMs: number): void {
    this.#eventsSinceMs ??= atMs;
    for (const happening of this.#waiting.splice(0)) this.#tellIfUntold(happening);
  }

  /**
   * @param record - of the stream `/v1/logs`.
   * @returns what a new line says; `undefined` for a repeated line, and one about other things.
   */
  read(record: unknown): Happening | undefined {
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
    if (happening && this.#suspicions.isNews(happening)) this.#tellIfUntold(happening);
    return happening;
  }

  #remember(line: string): void {
    this.#known.add(line);
    const [oldest = ""] = this.#known;
    if (this.#known.size > KNOWN_LIMIT) this.#known.delete(oldest);
  }

  #tellIfUntold(happening: Happening): void {
    const earlierMs = "names" in happening ? EARLIER_MS.member : EARLIER_MS.message;
    // No event tells of keys.
    if (happening.kind === "key") this.#observer.happened(happening, true);
    else if (this.#eventsSinceMs === undefined) {
      if (this.#waiting.length < KNOWN_LIMIT) this.#waiting.push(happening);
    } else if (happening.atMs < this.#eventsSinceMs - earlierMs) {
      this.#observer.happened(happening, true);
    }
  }
}
