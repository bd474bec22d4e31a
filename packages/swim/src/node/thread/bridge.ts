/**
 * The parts with which a package runs its own kind of member in a thread. Programs use
 * `@x/swim/thread`.
 *
 * @internal
 * @packageDocumentation
 */
export { MemberThread, type ThreadOptions } from "./member-thread.ts";
export { serveProgram } from "./serve-program.ts";
export { refuseInThread, runInThread, warnOfFailedThread } from "./thread-run.ts";
