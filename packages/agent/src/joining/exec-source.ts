/** Runs the command of an `exec:` entry of `retry_join`. */
import { oneLine, shortened } from "../log/log-line.ts";
import { runShell } from "../shell/shell.ts";

/** When the command is killed, with all that it has started. */
export interface CommandLimits {
  readonly timeoutMs: number;
  /** For standard output. */
  readonly limitBytes: number;
  readonly signal?: AbortSignal | undefined;
}

/** How much of standard error goes into the message of a failure, in characters. */
const STDERR_EXCERPT_LIMIT = 256;

/** @returns standard output. @throws {Error} with the reason, in one line, unless the exit status is 0. */
export async function commandOutput(command: string, limits: CommandLimits): Promise<Uint8Array> {
  const { failure, heldOutputs, output } = await runShell(command, {
    ...limits,
    whenFull: "stop",
    stopWaitMs: 0,
    leftovers: "wait",
    timeoutText: `timed out after ${limits.timeoutMs / 1_000} s`,
    abortText: "no longer needed",
    exitText: ({ exitCode }, stderr) =>
      `exit status ${exitCode ?? "unknown"}: ${shortened(oneLine(stderr.trim()), STDERR_EXCERPT_LIMIT)}`,
  });
  for (const held of heldOutputs) held.destroy();
  if (failure !== undefined) throw new Error(failure);
  return output;
}
