/** Tells errors of a protocol core from those of the program around it. */
import { isError } from "../runtime/error-inspection.ts";

const coreErrors = new WeakSet<object>();

/** Remembers that `error` has left a core while it handled input or time. @returns the error. */
export function markCoreError(error: unknown): unknown {
  if (isError(error)) coreErrors.add(error);
  return error;
}

/**
 * Whether an uncaught error comes from a member's protocol core, which is a bug. A program that
 * survives other uncaught errors should end after this one: the member's state may be wrong.
 */
export function isCoreError(error: unknown): boolean {
  return isError(error) && coreErrors.has(error);
}
