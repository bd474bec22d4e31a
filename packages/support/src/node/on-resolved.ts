/**
 * Cancellable subscriptions to a long-lived promise, such as a member's `closed` or `ready`.
 *
 * A callback passed to `then` cannot be removed, so a pending promise retains everything that the
 * callback references. The same is true of `await` and `Promise.race`. This module calls `then`
 * only once per promise, and keeps the listeners in a set from which they can be removed.
 */

type Listeners = Set<() => Promise<void>>;

const LISTENERS = new WeakMap<Promise<unknown>, Listeners>();

/**
 * Calls `listener` when the promise resolves, no later than `then` would. A rejection is ignored.
 *
 * @returns a function that unsubscribes the listener.
 */
export function onResolved(promise: Promise<unknown>, listener: () => void): () => void {
  const listeners = LISTENERS.get(promise) ?? watch(promise);
  // The async wrapper turns an exception from the listener into an unhandled rejection, as `then`
  // would. The other listeners therefore still run.
  const notify = async (): Promise<void> => listener();
  listeners.add(notify);
  return () => void listeners.delete(notify);
}

/**
 * Creates the listener set for a promise, and runs the listeners when the promise resolves.
 *
 * Do not inline this function into `onResolved`. Closures in one function share their captured
 * variables, so the `then` callbacks would retain the first listener even after it had
 * unsubscribed.
 */
function watch(promise: Promise<unknown>): Listeners {
  const listeners: Listeners = new Set();
  LISTENERS.set(promise, listeners);
  promise.then(
    () => {
      LISTENERS.delete(promise);
      for (const notify of listeners) void notify();
    },
    () => LISTENERS.delete(promise),
  );
  return listeners;
}
