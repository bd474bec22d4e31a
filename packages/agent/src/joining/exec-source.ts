/** Runs the command of an `exec:` entry of `retry_join`. */
import { oneLine, shortened } from "../log/log-line.ts";
import { runShell } from "../shell/shell.ts";

/** Limits beyond which the command and its descendants are killed. */
interface CommandLimits {
  readonly timeoutMs: number;
  /** The maximum size of standard output. */
  readonly limitBytes: number;
  readonly signal?: AbortSignal | undefined;
}

/** The maximum number of characters of standard error to include in an error message. */
const STDERR_EXCERPT_LIMIT = 256;

/**
 * Runs a command and returns its standard output.
 *
 * @throws {Error} with a one-line reason, unless the exit status is 0.
 */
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
