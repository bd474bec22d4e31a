/**
 * Runs an operator's command in the system's shell: `/bin/sh`, or `cmd.exe` on Windows.
 *
 * Handlers, checks, `exec:` entries of `retry_join` and the commands of templates all use
 * {@link runShell}. Each of them only chooses limits, and words a failure in its own way.
 *
 * @packageDocumentation
 */
import { type ChildProcess, execFile, spawn, type SpawnOptions } from "node:child_process";
import type { Socket } from "node:net";
import { startLongTimer } from "@x/swim/internal";
import { findDescendants } from "./process-tree.ts";

const TASKKILL_LIMIT_MS = 10_000;
/** After a command has ended, its output counts as complete when nothing has come for this long. */
const QUIET_MS = 100;

/** What decides which shell is used. `process` is one. */
export interface ShellSystem {
  readonly platform: NodeJS.Platform;
  readonly env: NodeJS.ProcessEnv;
}

/** Options of {@link startShell}. */
export interface ShellOptions extends Pick<SpawnOptions, "cwd" | "env" | "stdio"> {
  /** The command gets a process group of its own, so that {@link killShell} ends its children too. */
  readonly hasOwnGroup?: boolean;
  /**
   * Standard error goes to standard output, so that their order is kept. Windows cannot do this:
   * read standard error as well.
   */
  readonly mergesOutput?: boolean;
}

/** One run of a command. @internal */
export interface ShellRun extends Pick<ShellOptions, "env" | "mergesOutput"> {
  readonly input?: Uint8Array;
  /** How many bytes are kept of the output, and of standard error if that is not merged. */
  readonly limitBytes: number;
  /** What happens when the output has more. */
  readonly whenFull: "keep-first" | "keep-last" | "stop";
  /** Stops the command after this time; 0 = never. */
  readonly timeoutMs: number;
  readonly signal?: AbortSignal | undefined;
  /** Sent to all that the command has started. SIGKILL follows SIGTERM at the end. Default SIGKILL. */
  readonly stopSignal?: "SIGKILL" | "SIGTERM";
  /** The longest wait for a stopped command. Default: until it has ended. */
  readonly stopWaitMs?: number;
  /**
   * What becomes of processes that outlive the command. With `wait` the run lasts until they have
   * closed the output.
   */
  readonly leftovers: "kill" | "leave" | "wait";
  /** Without `wait`: how long the output is read at most after the command's end. Default 1,000. */
  readonly lastOutputMs?: number;
  /** The failure of a command that was stopped by `timeoutMs`. */
  readonly timeoutText: string;
  /** The same for `signal`. Default "it was stopped". */
  readonly abortText?: string;
  /** The failure of a command that has ended with another exit code than 0, or by a signal. */
  readonly exitText: (end: Pick<ChildProcess, "exitCode" | "signalCode">, stderr: string) => string;
}

/** How a run has ended. @internal */
export interface ShellOutcome {
  /** Why the run has failed; absent if the exit code was 0. */
  readonly failure: string | undefined;
  readonly exitCode: number | null;
  /** The command did not read all of its input. That alone is no failure. */
  readonly inputError: string | undefined;
  readonly output: Buffer;
  /** Length of the whole output, including the part that was not kept. */
  readonly outputBytes: number;
  /**
   * The outputs that some process still holds. They are read and ignored, since it would block on a
   * full pipe, but they do not keep this process running.
   */
  readonly heldOutputs: readonly Socket[];
}

/**
 * Runs a command until it has ended or is stopped. Never rejects: errors are in the outcome.
 *
 * @internal
 */
export async function runShell(command: string, run: ShellRun): Promise<ShellOutcome> {
  const { env, input, mergesOutput = false, signal } = run;
  const output = new OutputBuffer(run);
  const errorOutput = new OutputBuffer(run);
  let child: ChildProcess | undefined;
  let failure: string | undefined;
  let error: string | undefined;
  let inputError: string | undefined;
  try {
    signal?.throwIfAborted();
    child = startShell(command, {
      env,
      mergesOutput,
      // A process group is only needed to stop the command with everything it started.
      hasOwnGroup: run.timeoutMs > 0 || signal !== undefined,
      stdio: [input === undefined ? "ignore" : "pipe", "pipe", "pipe"],
    });
    for (const source of [child, child.stdout, child.stderr]) {
      source?.on("error", ({ message }: Error) => (error ??= message));
    }
    child.stdout?.on("data", output.add);
    child.stderr?.on("data", (mergesOutput ? output : errorOutput).add);
    child.stdin?.on("error", ({ message }) => (inputError = message)).end(input);
    failure = (await waitForExit(child, run, output)) ?? error;
    if (child.exitCode !== 0) failure ??= run.exitText(child, errorOutput.bytes().toString());
  } catch (thrown) {
    failure = (thrown as Error).message;
  }
  const { exitCode = null, stdout, stderr } = child ?? {};
  const heldOutputs = [stdout, stderr].filter((each): each is Socket => each?.readable === true);
  for (const held of heldOutputs) held.unref();
  return {
    failure,
    exitCode,
    inputError,
    output: output.bytes(),
    outputBytes: output.totalBytes,
    heldOutputs,
  };
}

/** Waits for the end of a run, and stops the command if it must. @returns why it was stopped. */
function waitForExit(
  child: ChildProcess,
  run: ShellRun,
  output: OutputBuffer,
): Promise<string | undefined> {
  const { leftovers, signal, stopSignal = "SIGKILL", stopWaitMs = Infinity, timeoutMs } = run;
  return new Promise((resolve) => {
    let stopReason: string | undefined;
    let isOver = false;
    let timer = timeoutMs > 0 ? startLongTimer(() => stop(run.timeoutText), timeoutMs) : undefined;
    const onAbort = (): void => stop(run.abortText ?? "it was stopped");
    const isInGrace = (): boolean => stopReason !== undefined && stopSignal === "SIGTERM";
    function disarm(): void {
      timer?.cancel();
      signal?.removeEventListener("abort", onAbort);
    }
    function stop(reason: string): void {
      if (isOver || stopReason !== undefined) return;
      stopReason = reason;
      killShell(child, stopSignal);
      disarm();
      timer = startLongTimer(end, stopWaitMs);
    }
    function end(): void {
      if (isOver) return;
      isOver = true;
      disarm();
      if (isInGrace() || leftovers === "kill") killShell(child);
      resolve(stopReason);
    }
    signal?.addEventListener("abort", onAbort);
    child.stdout?.on("data", () => {
      if (run.whenFull !== "stop" || output.totalBytes <= run.limitBytes) return;
      stop(`printed more than ${run.limitBytes} bytes`);
    });
    // Node also emits `close` after a failed start.
    child.once("close", end).once("exit", () => {
      if (leftovers === "wait" || isInGrace()) return;
      if (leftovers === "leave") disarm();
      afterLastOutput(output, run.lastOutputMs ?? 1_000, end);
    });
  });
}

/** Calls `done` when no more output has come for a while, or after `leftMs`. */
function afterLastOutput(output: OutputBuffer, leftMs: number, done: () => void): void {
  const { totalBytes } = output;
  const look = (): void => {
    if (output.totalBytes === totalBytes || leftMs <= QUIET_MS) done();
    else afterLastOutput(output, leftMs - QUIET_MS, done);
  };
  // In a turn of the event loop timers run before sockets, so look after the sockets.
  setTimeout(() => setImmediate(look), QUIET_MS).unref();
}

/** The first or the last bytes of an output. */
class OutputBuffer {
  totalBytes = 0;
  readonly #limitBytes: number;
  readonly #keepsTail: boolean;
  #chunks: Buffer[] = [];

  constructor({ limitBytes, whenFull }: ShellRun) {
    this.#limitBytes = limitBytes;
    this.#keepsTail = whenFull === "keep-last";
  }

  readonly add = (chunk: Buffer): void => {
    const freeBytes = this.#limitBytes - this.totalBytes;
    this.totalBytes += chunk.length;
    if (this.#keepsTail) {
      this.#chunks = [Buffer.concat([...this.#chunks, chunk]).subarray(-this.#limitBytes)];
    } else if (freeBytes > 0) this.#chunks.push(chunk.subarray(0, freeBytes));
  };

  bytes(): Buffer {
    return Buffer.concat(this.#chunks);
  }
}

/**
 * Starts `command`. As with `spawn`, a failed start is an `error` event, and the child then may
 * have no streams.
 *
 * @throws {Error} if the system does not accept the command or the environment.
 */
export function startShell(
  command: string,
  { hasOwnGroup = false, mergesOutput = false, ...options }: ShellOptions = {},
  system: ShellSystem = process,
): ChildProcess {
  if (system.platform === "win32") {
    // With `/s`, cmd.exe removes the outer quotes and leaves all others. It does not understand
    // the backslashes that Node would put before them. Source: the help text of `cmd /?`.
    return spawn(system.env["ComSpec"] ?? "cmd.exe", ["/d", "/s", "/c", `"${command}"`], {
      ...options,
      windowsVerbatimArguments: true,
      windowsHide: true,
    });
  }
  const words = mergesOutput ? ['exec /bin/sh -c "$0" 2>&1', command] : [command];
  return spawn("/bin/sh", ["-c", ...words], { ...options, detached: hasOwnGroup });
}

/**
 * Ends a command and what it has started, as far as that can be found: on Linux also processes in
 * other groups. Windows has no signals, and always ends them at once.
 */
export function killShell(
  child: ChildProcess,
  signal: NodeJS.Signals = "SIGKILL",
  system: ShellSystem = process,
): void {
  if (child.pid === undefined) return;
  if (system.platform === "win32") {
    // The number of a process that has ended may belong to another one by now.
    if (child.exitCode !== null || child.signalCode !== null) return;
    const words = ["/pid", String(child.pid), "/t", "/f"];
    const options = { env: system.env, windowsHide: true, timeout: TASKKILL_LIMIT_MS };
    execFile("taskkill", words, options, (error) => {
      // `kill` fails if the shell has ended meanwhile.
      if (error === null || !child.kill(signal)) return;
      const why = error.message.trim().replaceAll(/\s+/g, " ");
      process.emitWarning(
        `taskkill failed, so the command's child processes may still be running: ${why}`,
      );
    });
    return;
  }
  // First, since the children of a process that has ended get another parent.
  const hasEnded = child.exitCode !== null || child.signalCode !== null;
  const others = system.platform === "linux" ? findDescendants(child.pid, { hasEnded }) : [];
  // The group has ended already, or the command has none of its own.
  if (!sendSignal(-child.pid, signal)) child.kill(signal);
  for (const target of others) sendSignal(target, signal);
}

/** @returns whether there was such a process or group, and this account may end it. */
function sendSignal(target: number, signal: NodeJS.Signals): boolean {
  try {
    return process.kill(target, signal);
  } catch {
    return false;
  }
}

/**
 * Quotes the name of a file as one word of a command. Not for texts of other members: cmd.exe
 * replaces `%NAME%` inside quotes too.
 */
export function shellWord(text: string, system: ShellSystem = process): string {
  if (system.platform === "win32") return `"${text.replaceAll('"', '""')}"`;
  return `'${text.replaceAll("'", `'\\''`)}'`;
}
