/** Lets a daemon exit, with its exit code, while a file system call hangs on a stalled disk. */
import { setTimeout as sleep } from "node:timers/promises";

/** How long an exit waits for the file system calls that are still running. */
const STALL_MS = 250;
const POLL_MS = 1;

/**
 * Waits for the running file system calls. If they do not end, it makes the coming exit abandon
 * them. Call it after every other `exit` listener has been added.
 *
 * Node joins its I/O threads on exit, and so would wait for the disk. `execve` ends those threads
 * instead. Unlike a signal, it preserves the exit code, from which a supervisor decides whether to
 * restart an agent that has left. It also skips Node's own clean-up, so it is the last resort.
 */
export async function exitDespiteStall(): Promise<void> {
  const deadlineMs = performance.now() + STALL_MS;
  while (hasFileCall()) {
    if (performance.now() > deadlineMs) return void process.on("exit", replaceProcess);
    await sleep(POLL_MS);
  }
}

/** A call counts until its callback has returned. Bun lists none, and does not wait for them. */
function hasFileCall(): boolean {
  return process.getActiveResourcesInfo().some((name) => /^(?:FSReq|CloseReq)/.test(name));
}

function replaceProcess(exitCode: number): void {
  // Node may need `LD_LIBRARY_PATH` to start, but must not preload anything.
  const environment = { ...process.env, NODE_OPTIONS: "" };
  try {
    const args = ["node", "-e", `process.exitCode = ${exitCode}`];
    process.execve?.(process.execPath, args, environment);
  } catch {
    // Windows and the permission model do not allow it, so the ordinary exit is all that is left.
  }
}
