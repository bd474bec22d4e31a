/**
 * Runs the script of a handler or a check, and words a failure as the reference does.
 *
 * Source: agent specification §6.
 */
import { runShell, type ShellOutcome, type ShellRun } from "../shell/shell.ts";
import type { Environment } from "./rpc-environment.ts";

/** Only the last bytes of a script's output are kept, up to this number. */
export const SCRIPT_OUTPUT_LIMIT = 8192;

const SIGNAL_DESCRIPTIONS: Partial<Record<NodeJS.Signals, string>> = {
  SIGKILL: "killed",
  SIGTERM: "terminated",
  SIGINT: "interrupt",
  SIGHUP: "hangup",
  SIGSEGV: "segmentation fault",
  SIGABRT: "aborted",
  SIGPIPE: "broken pipe",
  SIGQUIT: "quit",
};

/** One run of one script. */
export interface ScriptRun extends Pick<ShellRun, "leftovers" | "signal" | "timeoutMs"> {
  /** Variables in addition to the agent's own environment. */
  readonly environment: Environment;
  readonly input: Uint8Array;
}

/**
 * The output has standard error too, in the order written. Never rejects: errors are in the outcome.
 *
 * Deviation: the reference also waits until every process that holds the script's output has closed
 * it, so a script that starts a service blocks the agent. Here that process may continue to write,
 * but its output is ignored.
 */
export function runScript(script: string, run: ScriptRun): Promise<ShellOutcome> {
  return runShell(script, {
    ...run,
    env: { ...process.env, ...run.environment },
    mergesOutput: true,
    limitBytes: SCRIPT_OUTPUT_LIMIT,
    whenFull: "keep-last",
    timeoutText: `killed after ${run.timeoutMs} ms (handler_timeout)`,
    exitText: ({ exitCode, signalCode }) =>
      signalCode === null
        ? `exit status ${exitCode}`
        : `signal: ${SIGNAL_DESCRIPTIONS[signalCode] ?? signalCode}`,
  });
}
