/** Keeps an error in an application's callback from interrupting the member's own work. */
import type { SwimOptions } from "../../swim-options.ts";

type SwimHooks = Pick<SwimOptions, "disableStreamPingsFor">;

/** Throws the error as an uncaught exception, once the current call stack has unwound. */
export function throwLater(error: unknown): void {
  queueMicrotask(() => {
    throw error;
  });
}

/**
 * Wraps a callback so that it never throws. Its errors go to `throwLater`.
 *
 * @param fallback - computes the result of a call that has failed. Omit it for a listener.
 */
export function guardedCallback<Args extends unknown[], Result = void>(
  callback: (...args: Args) => Result,
  fallback?: (...args: Args) => NoInfer<Result>,
): (...args: Args) => Result {
  return (...args) => {
    try {
      return callback(...args);
    } catch (error) {
      throwLater(error);
      return fallback?.(...args) as Result;
    }
  };
}

/** Guards the SWIM options that the core calls while it updates its state. */
export function guardedSwimHooks({ disableStreamPingsFor: hook }: SwimHooks = {}): SwimHooks {
  return typeof hook === "function"
    ? { disableStreamPingsFor: guardedCallback(hook, () => false) }
    : {};
}
