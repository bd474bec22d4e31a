/** Keeps a small state file up to date, coalescing writes and retrying failures. */
import { errnoText, removeFile, replaceFile } from "@x/serf/node/internal";

/** The mode of a new state file. Only the owner can read it, because it may contain secrets. */
const NEW_FILE_MODE = 0o600;
/** The delay before a failed write is retried. */
const RETRY_MS = 2_000;

/** Options for a `StateFileWriter`. */
export interface StateFileWriterOptions {
  readonly path: string;
  /** Returns the desired contents, or `undefined` if the file should be removed. */
  readonly content: () => string | undefined;
  /** The contents to write instead if the file cannot be removed. */
  readonly empty: string;
  /** The contents that the file already has on disk, or `undefined` if there is no file. */
  readonly written: string | undefined;
  /**
   * Called with the system error message when writes start failing, and `undefined` on recovery.
   */
  readonly onFault: (fault: string | undefined) => void;
}

/** Rewrites a state file when its contents change, and retries a failed write until it succeeds. */
export class StateFileWriter {
  readonly path: string;
  readonly #options: StateFileWriterOptions;
  #written: string | undefined;
  #errorMessage: string | undefined;
  #lastWrite: Promise<unknown> = Promise.resolve();
  #queuedSave: Promise<void> | undefined;
  #retryTimer: NodeJS.Timeout | undefined;
  #isClosed = false;

  constructor(options: StateFileWriterOptions) {
    this.path = options.path;
    this.#options = options;
    this.#written = options.written;
  }

  /** The error message if the last save failed, otherwise `undefined`. */
  get fault(): string | undefined {
    return this.#errorMessage;
  }

  /**
   * Saves the current contents. Calls made during a write are coalesced into the next write. Errors
   * are reported through `fault` instead of being thrown.
   */
  save(): Promise<void> {
    return (this.#queuedSave ??= this.#enqueue(async () => {
      this.#queuedSave = undefined;
      clearTimeout(this.#retryTimer);
      const fault = await this.#write(this.#options.content()).then(() => undefined, errnoText);
      if (fault !== this.#errorMessage) this.#options.onFault(fault);
      this.#errorMessage = fault;
      if (fault === undefined || this.#isClosed) return;
      this.#retryTimer = setTimeout(() => void this.save(), RETRY_MS).unref();
    }));
  }

  /**
   * Writes `text` to the file ahead of the corresponding change in memory. Call `save` afterwards,
   * so that the file matches the state in memory whether or not the change was applied.
   *
   * @throws the system error if the write fails.
   */
  writeAhead(text: string | undefined): Promise<void> {
    return this.#enqueue(() => this.#write(text));
  }

  /** Makes a final attempt to save, and stops retrying. */
  async close(): Promise<void> {
    this.#isClosed = true;
    await this.save();
  }

  async #write(text: string | undefined): Promise<void> {
    // Skip unchanged contents, unless a failed write has left the file in an unknown state.
    if (text === this.#written && this.#errorMessage === undefined) return;
    if (text === undefined) await removeFile(this.path, this.#options.empty);
    else await replaceFile(this.path, text, NEW_FILE_MODE);
    this.#written = text;
  }

  #enqueue<Result>(write: () => Promise<Result>): Promise<Result> {
    const written = this.#lastWrite.then(write);
    this.#lastWrite = written.catch(() => undefined);
    return written;
  }
}
