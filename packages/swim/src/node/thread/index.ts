/**
 * Runs a member in a worker thread, so that it keeps answering probes while the application's event
 * loop is blocked.
 *
 * Read `thread-swim.ts`, then `member-thread.ts` and `serve-parent-thread.ts`.
 *
 * @packageDocumentation
 */
export { startSwimThread, type StartSwimThreadOptions, type ThreadSwim } from "./thread-swim.ts";
