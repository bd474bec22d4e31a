/**
 * Forwards a caller's abort to the controller of an attempt.
 *
 * This replaces `AbortSignal.any`, which has two problems on Node 20: a timeout signal passed to it
 * can be garbage-collected before it fires, and each call leaks an entry in a long-lived signal.
 */

/**
 * The controllers to abort when each signal is aborted. They share one listener per signal, because
 * Node warns if a signal has more than ten listeners.
 */
const dependants = new WeakMap<AbortSignal, Set<AbortController>>();

function abortDependants(this: AbortSignal): void {
  for (const controller of dependants.get(this) ?? []) controller.abort(this.reason);
}

/**
 * Aborts `controller` when `signal` is aborted.
 *
 * @returns a function that stops forwarding.
 */
export function forwardAbort(signal: AbortSignal, controller: AbortController): () => void {
  const controllers = dependants.get(signal) ?? new Set();
  if (controllers.size === 0) signal.addEventListener("abort", abortDependants);
  dependants.set(signal, controllers.add(controller));
  return () => {
    controllers.delete(controller);
    if (controllers.size === 0) signal.removeEventListener("abort", abortDependants);
  };
}
