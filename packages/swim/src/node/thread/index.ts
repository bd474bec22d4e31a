/**
 * A member in a worker thread, which keeps answering while its program is blocked.
 *
 * Read `thread-swim.ts`, then `member-thread.ts` and `serve-parent-thread.ts`.
 *
 * @packageDocumentation
 */
export { startSwimThread, type StartSwimThreadOptions, type ThreadSwim } from "./thread-swim.ts";
