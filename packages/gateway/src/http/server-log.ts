/** Rate-limited server logging, so that clients cannot flood the log. */
import { LineLimit } from "@x/swim/support/internal";

/** The callbacks that receive log messages. */
export interface ServerLogOptions {
  /** Receives internal errors for logging. */
  readonly onFault: (text: string) => void;
  /** Receives warnings about invalid tokens, and advice for the operator. Default: `onFault`. */
  readonly onWarning?: ((text: string) => void) | undefined;
}

/** The maximum number of log lines per minute. Errors and warnings are counted separately. */
const LINES_PER_MINUTE = 10;
/** The maximum number of distinct warnings that `warnOnce` logs for each value of `kind`. */
const ONCE_LIMIT = 100;

export class ServerLog {
  readonly #options: ServerLogOptions;
  readonly #limit = new LineLimit(LINES_PER_MINUTE, 60_000);
  readonly #logged = new Map<string, Set<string>>();

  constructor(options: ServerLogOptions) {
    this.#options = options;
  }

  logError(error: unknown): void {
    const text = error instanceof Error ? (error.stack ?? error.message) : String(error);
    this.#write("errors", text, this.#options.onFault);
  }

  warn(text: string): void {
    this.#write("warnings", text, this.#options.onWarning ?? this.#options.onFault);
  }

  /**
   * Logs a warning, unless the same text has already been logged.
   *
   * @param kind - the warning's category, as a plural noun such as "rejected requests". Each
   *   category is limited to `ONCE_LIMIT` warnings.
   */
  warnOnce(kind: string, text: string): void {
    const logged = this.#logged.get(kind) ?? new Set();
    if (logged.size >= ONCE_LIMIT || logged.has(text)) return;
    this.#logged.set(kind, logged.add(text));
    const end = logged.size === ONCE_LIMIT ? `. Further ${kind} are not logged` : "";
    (this.#options.onWarning ?? this.#options.onFault)(`HTTP: ${text}${end}`);
  }

  #write(kind: string, text: string, write: (text: string) => void): void {
    const logSuppressed = (count: number): void =>
      write(`HTTP: ${count} more ${kind} were not shown`);
    if (this.#limit.allows(kind, performance.now(), logSuppressed)) write(`HTTP: ${text}`);
  }
}
