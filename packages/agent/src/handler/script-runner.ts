/**
 * Runs one script and waits for its end.
 *
 * Source: agent specification §6.
 */
import type { ChildProcess } from "node:child_process";
import type { Socket } from "node:net";
import { startLongTimer } from "@x/swim/node";
import { killShell, startShell } from "../shell.ts";
import type { Environment } from "./rpc-environment.ts";

/** Only the last bytes of a script's output are kept, up to this number. */
export const SCRIPT_OUTPUT_LIMIT = 8192;
/** A script that runs longer causes a warning. */
export const SLOW_SCRIPT_MS = 1_000;

/**
 * After a script has ended, a process that it started may still hold its output. The rest of the
 * output is read for this time, and again for the same time if more has arrived, …
 */
const LAST_OUTPUT_MS = 100;
/** … but at most this many times, since such a process may write for ever. */
const LAST_OUTPUT_ROUNDS = 10;

/** One run of one script. */
export interface ScriptRun {
  readonly script: string;
  /** Variables in addition to the agent's own environment. */
  readonly environment: Environment;
  readonly input: Uint8Array;
  /** Kill the script and everything it started after this time; 0 = never. */
  readonly timeoutMs: number;
  /** Called once if the script still runs after `SLOW_SCRIPT_MS`. */
  readonly onSlow: () => void;
  /** Kills the script and everything it started, also after the script itself has ended. */
  readonly signal?: AbortSignal;
}

/** How a run ended, with its output. */
export interface ScriptOutcome {
  /**
   * The last `SCRIPT_OUTPUT_LIMIT` bytes of standard output and standard error, in the order written.
   */
  readonly output: Uint8Array;
  /** Length of the whole output, including the part that was not kept. */
  readonly outputBytes: number;
  /** The script has ended, but a process that it started still holds its output. */
  readonly isOutputHeld: boolean;
  /** The exit status, if the script has failed with one. */
  readonly exitCode?: number;
  /** Absent if the exit status was 0: `exit status 3`, `signal: killed`, … */
  readonly failure?: string;
  /** The script did not read all of its input. That alone is no failure. */
  readonly inputFailure?: string;
}

/**
 * Runs a script in the system's shell and waits until it has ended. Never rejects: errors are in the
 * outcome.
 *
 * Deviation: the reference also waits until every process that holds the script's output has closed
 * it, so a script that starts a service blocks the agent. Here that process may continue to write,
 * but its output is ignored.
 */
export function runScript(run: ScriptRun): Promise<ScriptOutcome> {
  return new Promise((resolve) => {
    let child: ChildProcess;
    try {
      child = startShell(run.script, {
        env: { ...process.env, ...run.environment },
        mergesOutput: true,
        // A process group is only needed to kill the script with everything it started.
        hasOwnGroup: run.timeoutMs > 0 || run.signal !== undefined,
      });
    } catch (error) {
      // For example, the system does not accept the environment.
      const failure = (error as Error).message;
      resolve({ output: new Uint8Array(0), outputBytes: 0, isOutputHeld: false, failure });
      return;
    }
    run.signal?.addEventListener("abort", () => killShell(child), { once: true });
    const tail = new OutputTail(SCRIPT_OUTPUT_LIMIT);
    let inputFailure: string | undefined;
    let systemFailure: string | undefined;
    let timedOut = false;
    const slow = setTimeout(run.onSlow, SLOW_SCRIPT_MS);
    const limit =
      run.timeoutMs > 0
        ? startLongTimer(() => {
            timedOut = true;
            killShell(child);
          }, run.timeoutMs)
        : undefined;
    const outputs = [child.stdout, child.stderr] as (Socket | null | undefined)[];
    for (const output of outputs) {
      output?.on("data", (chunk: Buffer) => tail.push(chunk));
      output?.on("error", (error) => {
        systemFailure ??= error.message;
      });
    }
    child.stdin?.on("error", (error) => {
      inputFailure = error.message;
    });
    child.stdin?.end(run.input);
    child.once("error", (error) => {
      systemFailure = error.message;
    });
    let isSettled = false;
    const settle = (
      code: number | null,
      signal: NodeJS.Signals | null,
      isOutputHeld: boolean,
    ): void => {
      if (isSettled) return;
      isSettled = true;
      clearTimeout(slow);
      limit?.cancel();
      let failure = systemFailure;
      if (timedOut) failure = `killed after ${run.timeoutMs} ms (handler_timeout)`;
      else if (signal !== null) failure ??= `signal: ${signalText(signal)}`;
      else if (code !== 0) failure ??= `exit status ${code}`;
      resolve({
        output: tail.bytes(),
        outputBytes: tail.totalBytes,
        isOutputHeld,
        ...(failure === undefined ? {} : { failure }),
        ...(code === null || code <= 0 ? {} : { exitCode: code }),
        ...(inputFailure === undefined ? {} : { inputFailure }),
      });
    };
    child.once("close", (code, signal) => settle(code, signal, false));
    child.once("exit", (code, signal) => {
      afterLastOutput(tail, LAST_OUTPUT_ROUNDS, () => {
        settle(code, signal, true);
        // Continue to read, since the remaining process would block on a full pipe. But `unref` the
        // socket, so that this alone does not keep the agent running.
        for (const output of outputs) output?.unref();
      });
    });
  });
}

/** Calls `done` when no more output has arrived for a while. */
function afterLastOutput(tail: OutputTail, roundsLeft: number, done: () => void): void {
  const { totalBytes } = tail;
  const timer = setTimeout(() => {
    // In a turn of the event loop timers run before sockets, so check again after the sockets.
    setImmediate(() => {
      if (tail.totalBytes === totalBytes || roundsLeft <= 1) done();
      else afterLastOutput(tail, roundsLeft - 1, done);
    });
  }, LAST_OUTPUT_MS);
  timer.unref();
}

function signalText(signal: NodeJS.Signals): string {
  const words: Partial<Record<NodeJS.Signals, string>> = {
    SIGKILL: "killed",
    SIGTERM: "terminated",
    SIGINT: "interrupt",
    SIGHUP: "hangup",
    SIGSEGV: "segmentation fault",
    SIGABRT: "aborted",
    SIGPIPE: "broken pipe",
    SIGQUIT: "quit",
  };
  return words[signal] ?? signal;
}

class OutputTail {
  readonly #limit: number;
  #bytes: Buffer = Buffer.alloc(0);
  totalBytes = 0;

  constructor(limit: number) {
    this.#limit = limit;
  }

  push(chunk: Buffer): void {
    this.totalBytes += chunk.length;
    const joined = Buffer.concat([this.#bytes, chunk]);
    this.#bytes = joined.subarray(Math.max(0, joined.length - this.#limit));
  }

  bytes(): Uint8Array {
    return Uint8Array.from(this.#bytes);
  }
}
