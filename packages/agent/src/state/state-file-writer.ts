/** Keeps a small state file up to date, coalescing writes and retrying failures. */
import { errnoText, removeFile, replaceFile } from "@x/serf/node/internal";

/** State files may contain secrets, so only their owner can read them. */
const NEW_FILE_MODE = 0o600;
/** The delay before a failed write is retried. */
const RETRY_MS = 2_000;

/** The file, and where its content comes from. */
export interface StateFileWriterOptions {
  readonly path: string;
  /** Returns the desired contents, or `undefined` if the file should be removed. */
  readonly content: () => string | undefined;
  /** The contents to write instead if the file cannot be removed. */
  readonly empty: string;
  /** The file's initial contents. */
  readonly written: string | undefined;
  /**
   * Called with the system error message when writes start failing, and `undefined` on recovery.
   */
  readonly onFault: (fault: string | undefined) => void;
}

/** Writes the file again when its content has changed, and repeats a write until it succeeds. */
export class StateFileWriter {
  readonly path: string;
  readonly #options: StateFileWriterOptions;
  #written: string | undefined;
  #fault: string | undefined;
  #last: Promise<unknown> = Promise.resolve();
  #next: Promise<void> | undefined;
  #retry: NodeJS.Timeout | undefined;
  #isClosed = false;

  constructor(options: StateFileWriterOptions) {
    this.path = options.path;
    this.#options = options;
    this.#written = options.written;
  }

  /** The error message if the last save failed, otherwise `undefined`. */
  get fault(): string | undefined {
    return this.#fault;
  }

  /**
   * Saves the current contents. Calls made during a write are coalesced into the next write. Errors
   * are reported through `fault` instead of being thrown.
   */
  save(): Promise<void> {
    return (this.#next ??= this.#enqueue(async () => {
      this.#next = undefined;
      clearTimeout(this.#retry);
      const fault = await this.#write(this.#options.content()).then(() => undefined, errnoText);
      if (fault !== this.#fault) this.#options.onFault(fault);
      this.#fault = fault;
      if (fault === undefined || this.#isClosed) return;
      this.#retry = setTimeout(() => void this.save(), RETRY_MS).unref();
    }));
  }

  /**
   * Persists a change before it is applied in memory. Call `save` afterwards.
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
    if (text === this.#written && this.#fault === undefined) return;
    if (text === undefined) await removeFile(this.path, this.#options.empty);
    else await replaceFile(this.path, text, NEW_FILE_MODE);
    this.#written = text;
  }

  #enqueue<Result>(write: () => Promise<Result>): Promise<Result> {
    const written = this.#last.then(write);
    this.#last = written.catch(() => undefined);
    return written;
  }
}
