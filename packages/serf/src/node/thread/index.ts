/**
 * Runs a member in a worker thread, so that it keeps responding to failure detection probes while
 * the application's event loop is blocked.
 *
 * To read the source, start with `start-serf-thread.ts`, then `thread-serf-proxy.ts` (the parent
 * thread's side) and `thread-main.ts` (the worker's side).
 *
 * @packageDocumentation
 */
export { startSerfThread, type StartSerfThreadOptions } from "./start-serf-thread.ts";
