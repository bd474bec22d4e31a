/**
 * A member in a worker thread, which keeps answering while its program is blocked.
 *
 * Read `start-serf-thread.ts`, `thread-serf-proxy.ts` (the program's side), `thread-main.ts` (the thread's).
 *
 * @packageDocumentation
 */
export { startSerfThread, type StartSerfThreadOptions } from "./start-serf-thread.ts";
