/**
 * Keeps the member alive when a side job throws where nobody catches it: in a timer, a socket's
 * callback or a promise, also in a library. The job may be broken then, and the log says so.
 *
 * A fault of the protocol itself still ends the process. The member's state cannot be trusted after
 * it, and a supervisor starts a new one.
 */
import { inspect } from "node:util";
import { journalPriorities } from "@x/agent/formats/internal";
import { isCoreError } from "@x/swim/internal";

/** @returns a function after which uncaught errors end the process again. */
export function surviveUncaughtErrors(report: (text: string) => void): () => void {
  // Node also passes rejections that nobody handles to this listener.
  const listener = (error: unknown): void => {
    if (isCoreError(error)) {
      process.stderr.write(journalPriorities()("stderr", "ERR", `${inspect(error)}\n`));
      process.exit(1);
    }
    const details = error instanceof Error ? (error.stack ?? error.message) : inspect(error);
    report(
      `A background task failed, but the member keeps running. Please report this bug: ${details}`,
    );
  };
  process.on("uncaughtException", listener);
  return () => process.off("uncaughtException", listener);
}

/**
 * Takes over the warnings that Node would print as plain text.
 *
 * @returns a function after which Node prints them again.
 */
export function redirectWarnings(report: (text: string) => void): () => void {
  // Node prints them with a listener of its own, which `--no-warnings` leaves out.
  const printers = process.listeners("warning");
  const listener = ({ name, message, code }: NodeJS.ErrnoException): void => {
    if (printers.length > 0) report(`${code === undefined ? "" : `[${code}] `}${name}: ${message}`);
  };
  process.removeAllListeners("warning").on("warning", listener);
  return () => {
    process.off("warning", listener);
    for (const printer of printers) process.on("warning", printer);
  };
}
