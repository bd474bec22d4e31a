/** Lets a daemon exit, with its exit code, while a file system call hangs on a stalled disk. */

/**
 * An `exit` listener, which must be the last one.
 *
 * Node joins its I/O threads on exit, and so would wait for the disk. `execve` ends those threads
 * instead. Unlike a signal, it preserves the exit code, from which a supervisor decides whether to
 * restart an agent that has left. Bun does not wait for its threads, and lists no requests.
 */
export function exitDespiteStall(exitCode: number): void {
  const isFileCall = (resource: string): boolean => /^(?:FSReq|CloseReq)/.test(resource);
  if (!process.getActiveResourcesInfo().some(isFileCall)) return;
  try {
    process.execve?.(process.execPath, ["node", "-e", `process.exitCode = ${exitCode}`], {});
  } catch {
    // Windows and the permission model do not allow it, so the ordinary exit is all that is left.
  }
}
