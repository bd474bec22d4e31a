/** What the server tells its operator. Clients cause these lines, so their number is limited. */
import { LineLimit } from "@x/agent/line-limit/internal";

/** Where the lines go. */
export interface ServerLogOptions {
  /** Called with internal errors, for the operator. */
  readonly onFault: (text: string) => void;
  /** Called with wrong tokens and with advice. Default: `onFault`. */
  readonly onWarning?: ((text: string) => void) | undefined;
}

/** How many faults, and how many warnings, are told in a minute. */
const LINES_A_MINUTE = 10;

export class ServerLog {
  readonly #options: ServerLogOptions;
  readonly #limit = new LineLimit(LINES_A_MINUTE, 60_000);

  constructor(options: ServerLogOptions) {
    this.#options = options;
  }

  fault(error: unknown): void {
    const text = error instanceof Error ? (error.stack ?? error.message) : String(error);
    this.#tell("faults", text, this.#options.onFault);
  }

  warn(text: string): void {
    this.#tell("warnings", text, this.#options.onWarning ?? this.#options.onFault);
  }

  #tell(kind: string, text: string, write: (text: string) => void): void {
    const tellHidden = (count: number): void => write(`HTTP: ${count} more ${kind} were not shown`);
    if (this.#limit.allows(kind, performance.now(), tellHidden)) write(`HTTP: ${text}`);
  }
}
