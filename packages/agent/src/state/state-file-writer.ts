/** A small file that should always hold the newest version of something. */
import { errnoText, removeFile, replaceFile } from "@x/serf/node/internal";

/** Only the agent's account may read it, since it may hold secrets. */
const NEW_FILE_MODE = 0o600;
/** A write that has failed is repeated after this time. */
const RETRY_MS = 2_000;

/** The file, and where its content comes from. */
export interface StateFileWriterOptions {
  readonly path: string;
  /** The text that it should hold now; `undefined` = there should be no file. */
  readonly content: () => string | undefined;
  /** A text that means the same as no file, for a file that cannot be removed. */
  readonly empty: string;
  /** What it holds at first. */
  readonly written: string | undefined;
  /** Gets the system's words when writes begin to fail, and `undefined` when one has succeeded again. */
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

  /** Why the file does not hold the present content; `undefined` if no write has failed. */
  get fault(): string | undefined {
    return this.#fault;
  }

  /** Changes during a write share the next one. Never rejects: see `fault`. */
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

  /** Writes a text before it becomes the content. Call `save` afterwards. @throws the system's error. */
  writeAhead(text: string | undefined): Promise<void> {
    return this.#enqueue(() => this.#write(text));
  }

  /** Tries one last time. */
  async close(): Promise<void> {
    this.#isClosed = true;
    await this.save();
  }

  async #write(text: string | undefined): Promise<void> {
    // A write that has failed may have left anything.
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
