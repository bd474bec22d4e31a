/** What the server tells its operator. Clients cause these lines, so their number is limited. */
import { LineLimit } from "@x/agent/line-limit/internal";

/** Where the lines go. */
export interface ServerLogOptions {
  /** Receives internal errors for logging. */
  readonly onFault: (text: string) => void;
  /** Receives warnings about invalid tokens, and advice for the operator. Default: `onFault`. */
  readonly onWarning?: ((text: string) => void) | undefined;
}

/** How many faults, and how many warnings, are told in a minute. */
const LINES_PER_MINUTE = 10;
/** How many different warnings of a kind are told once. */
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
   * For what a client does again and again.
   *
   * @param kind - in the plural.
   */
  warnOnce(kind: string, text: string): void {
    const told = this.#logged.get(kind) ?? new Set();
    if (told.size >= ONCE_LIMIT || told.has(text)) return;
    this.#logged.set(kind, told.add(text));
    const end = told.size === ONCE_LIMIT ? `. Further ${kind} are not logged` : "";
    (this.#options.onWarning ?? this.#options.onFault)(`HTTP: ${text}${end}`);
  }

  #write(kind: string, text: string, write: (text: string) => void): void {
    const tellHidden = (count: number): void => write(`HTTP: ${count} more ${kind} were not shown`);
    if (this.#limit.allows(kind, performance.now(), tellHidden)) write(`HTTP: ${text}`);
  }
}
