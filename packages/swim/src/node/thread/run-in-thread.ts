/** What the start of a member in a thread has in common, whichever kind of member it is. */
import { argumentKinds, checkArgument } from "../../core/argument-validation.ts";
import { type Logger, logOptionWriter } from "../runtime/logger.ts";
import type { MemberThread } from "./member-thread.ts";

/** What the program does for its member while that runs. */
export interface RunListener {
  /** Told how many events were dropped at this place, because the program was blocked. */
  readonly onOverflow: (droppedCount: number) => void;
  /** Called once, when the member has stopped; with the error if that has failed, or its thread. */
  readonly onEnd: (error?: Error) => void;
}

/**
 * Calls `run` in the thread, which starts the member, calls `onStarted`, and returns when the member
 * has stopped.
 *
 * @returns when the member has started. Otherwise the thread is ended, and the error is thrown.
 */
export async function runInThread(
  thread: MemberThread,
  { signal, log, ...options }: { readonly signal?: AbortSignal; readonly log?: Logger },
  listener: RunListener,
): Promise<void> {
  // The caller's signal only counts during the start.
  const starting = new AbortController();
  const abort = (): void => starting.abort(signal?.reason);
  const onDropped = (option: string, droppedCount: number): void => {
    if (option === "onEvent") listener.onOverflow(droppedCount);
    process.emitWarning(
      `${droppedCount} calls of ${option} were dropped while the application was blocked`,
      {
        code: "THREAD_BACKLOG",
      },
    );
  };
  try {
    if (signal !== undefined) checkArgument("signal", signal, argumentKinds.signal);
    signal?.throwIfAborted();
    signal?.addEventListener("abort", abort);
    await new Promise<void>((resolve, reject) => {
      let end: (error?: Error) => void = reject;
      const onStarted = (): void => {
        signal?.removeEventListener("abort", abort);
        end = listener.onEnd;
        resolve();
      };
      // A logger cannot be copied to the thread, so the thread sends its formatted lines back.
      const onLogLine = logOptionWriter(log);
      const all = { ...options, onLogLine, onStarted, signal: starting.signal };
      thread.request("run", [], all, onDropped).then(
        () => end(),
        (error: Error) => end(error),
      );
    });
  } catch (error) {
    if (argumentKinds.signal.accepts(signal)) signal?.removeEventListener("abort", abort);
    await thread.end();
    throw error;
  }
}

/**
 * @param options - those that only work on the program's own thread, by their names.
 * @throws {TypeError} if one is given.
 */
export function rejectMainThreadOptions(options: Readonly<Record<string, unknown>>): void {
  const [name] = Object.entries(options).find(([, value]) => value !== undefined) ?? [];
  if (name === undefined) return;
  throw new TypeError(
    `${name} cannot be used in a worker thread, because the thread cannot call the application synchronously`,
  );
}

/** Tells a program that its member is gone, since nothing else would. */
export function warnOfFailedThread({ cause }: Error): void {
  process.emitWarning(
    `this member has shut down, because its thread has failed: ${String(cause)}`,
    {
      code: "THREAD_FAILED",
    },
  );
}
