/**
 * Keeps the member alive when a side job throws where nobody catches it: in a timer, a socket's
 * callback or a promise, also in a library. The job may be broken then, and the log says so.
 *
 * A fault of the protocol itself still ends the process. The member's state cannot be trusted after
 * it, and a supervisor starts a new one.
 */
import { inspect } from "node:util";
import { isCoreFault } from "@x/swim/internal";

/** @returns a function after which uncaught errors end the process again. */
export function surviveSideFaults(report: (text: string) => void): () => void {
  // Node also passes rejections that nobody handles to this listener.
  const listener = (error: unknown): void => {
    if (isCoreFault(error)) {
      process.stderr.write(`${inspect(error)}\n`);
      process.exit(1);
    }
    const details = error instanceof Error ? (error.stack ?? error.message) : inspect(error);
    report(`A side job has failed, and the member goes on. Please report this: ${details}`);
  };
  process.on("uncaughtException", listener);
  return () => process.off("uncaughtException", listener);
}
