/**
 * The output of a command other than a daemon. It waits for a slow reader, drops nothing, and never
 * changes the mode of a pipe or socket, which other processes share.
 *
 * Creating `process.stdout` makes a pipe non-blocking, so the next large write of the calling
 * script would fail with `EAGAIN`. Making the pipe blocking again is no remedy, because an agent
 * that logs to the same pipe would then freeze when the reader stalls.
 */
import { fstat, fstatSync, write, writeSync } from "node:fs";

/** The bounds of the exponential backoff while a non-blocking pipe is full. */
const FIRST_RETRY_MS = 1;
const MAX_RETRY_MS = 64;

/** Standard output or standard error. */
type Descriptor = 1 | 2;

/** Consecutive writes to one descriptor. */
interface Batch {
  readonly descriptor: Descriptor;
  readonly chunks: Uint8Array[];
}

export class CommandOutput {
  readonly #onError: (error: NodeJS.ErrnoException) => void;
  readonly #isPipe: { [key in Descriptor]?: boolean } = {};
  readonly #lastStreamWrites = new Map<NodeJS.WriteStream, Promise<unknown>>();
  /** Both descriptors share this queue, so that `2>&1` keeps their order. */
  #queue: Batch[] = [];
  #flushing: Promise<void> | undefined;
  #usesThread = false;

  constructor(onError: (error: NodeJS.ErrnoException) => void) {
    this.#onError = onError;
  }

  /**
   * Writes to pipes on an I/O thread from now on, so that signals and the agent's records are still
   * handled while the reader stalls. A synchronous write is faster, and works at the task limit.
   */
  useThread(): void {
    this.#usesThread = true;
    // Bun exits if it cannot start the thread. That must happen before the command has any effect.
    if (this.isPipe(1) || this.isPipe(2)) fstat(1, () => {});
  }

  /** Whether a descriptor is a pipe or socket. Always false on Windows, which has no such mode. */
  isPipe(descriptor: Descriptor): boolean {
    return (this.#isPipe[descriptor] ??= process.platform !== "win32" && isPipe(descriptor));
  }

  /** Returns the runtime's stream for a descriptor, unless that is a pipe or socket. */
  streamOf(descriptor: Descriptor): NodeJS.WriteStream | undefined {
    if (this.isPipe(descriptor)) return undefined;
    return descriptor === 1 ? process.stdout : process.stderr;
  }

  write(descriptor: Descriptor, bytes: Uint8Array): void {
    const stream = this.streamOf(descriptor);
    if (stream !== undefined) {
      if (!this.#lastStreamWrites.has(stream)) stream.on("error", this.#onError);
      // On Bun, the `error` event can come too late for the exit code.
      const written = new Promise<Error | null | undefined>((resolve) =>
        stream.write(bytes, resolve),
      );
      this.#lastStreamWrites.set(
        stream,
        written.then((error) => error && this.#onError(error)),
      );
      return;
    }
    const last = this.#queue.at(-1);
    if (last?.descriptor === descriptor) last.chunks.push(bytes);
    else this.#queue.push({ descriptor, chunks: [bytes] });
    this.#flushing ??= this.#flush();
  }

  /** Resolves when everything has been written, or has failed. */
  async written(): Promise<void> {
    await Promise.all([this.#flushing, ...this.#lastStreamWrites.values()]);
  }

  async #flush(): Promise<void> {
    while (this.#queue.length > 0) {
      for (const { descriptor, chunks } of this.#queue.splice(0))
        await this.#writeToPipe(descriptor, Buffer.concat(chunks)).catch(this.#onError);
    }
    this.#flushing = undefined;
  }

  async #writeToPipe(descriptor: Descriptor, bytes: Uint8Array): Promise<void> {
    let retryMs = FIRST_RETRY_MS;
    for (let rest = bytes; rest.length > 0;) {
      try {
        const count = this.#usesThread
          ? await writeOnThread(descriptor, rest)
          : writeSync(descriptor, rest);
        rest = rest.subarray(count);
        retryMs = FIRST_RETRY_MS;
      } catch (error) {
        // Another process may have made the pipe non-blocking.
        if ((error as NodeJS.ErrnoException).code !== "EAGAIN") throw error;
        await new Promise((resolve) => setTimeout(resolve, retryMs));
        retryMs = Math.min(2 * retryMs, MAX_RETRY_MS);
      }
    }
  }
}

function isPipe(descriptor: Descriptor): boolean {
  // See `fileTypeOf` for why a pipe needs `bigint`.
  const type = fstatSync(descriptor, { bigint: true });
  return type.isFIFO() || type.isSocket();
}

function writeOnThread(descriptor: Descriptor, bytes: Uint8Array): Promise<number> {
  return new Promise((resolve, reject) => {
    write(descriptor, bytes, (error, count) => (error ? reject(error) : resolve(count)));
  });
}
