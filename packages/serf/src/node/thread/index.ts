/**
 * Runs a member in a worker thread, so that it answers probes while the application is blocked.
 *
 * Read `start-serf-thread.ts`, `thread-serf-proxy.ts` (parent thread) and `thread-main.ts`
 * (worker).
 *
 * @packageDocumentation
 */
export { startSerfThread, type StartSerfThreadOptions } from "./start-serf-thread.ts";
