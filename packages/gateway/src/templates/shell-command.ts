/** Runs the operator's commands in the system's shell. */
import type { ChildProcess } from "node:child_process";
import { Socket } from "node:net";
import { killShell, startShell } from "@x/agent/shell";

/** The longest time of a command, in milliseconds. */
export const COMMAND_LIMIT_MS = 30_000;
/** How long a command has between SIGTERM and SIGKILL, in milliseconds. */
const GRACE_MS = 2_000;
/** How many characters of the output are kept. */
const OUTPUT_LIMIT = 4_000;
/**
 * How long the output is read after the command has ended, in milliseconds. A process that the
 * command started may keep the output open.
 */
const LAST_OUTPUT_MS = 100;

export interface CommandOptions {
  /** Ends the command and everything that it has started. */
  readonly signal?: AbortSignal | undefined;
  /** Called with what a server prints that the command has left running. */
  readonly onLaterOutput: (text: string) => void;
}

export interface CommandOutcome {
  /** Why the command failed; absent if it succeeded. */
  readonly fault?: string;
  readonly output: string;
}

/** Never rejects: errors are in the result. */
export async function runCommand(
  command: string,
  options: CommandOptions,
): Promise<CommandOutcome> {
  let output = "";
  const collect = (chunk: Buffer): void => {
    if (output.length < OUTPUT_LIMIT) output += chunk.toString();
  };
  let fault: string | undefined;
  try {
    options.signal?.throwIfAborted();
    const child = startShell(command, {
      hasOwnGroup: true,
      mergesOutput: true,
      stdio: ["ignore", "pipe", "pipe"],
    });
    for (const stream of [child.stdout, child.stderr]) stream?.on("data", collect);
    fault = await endOf(child, options.signal);
    for (const stream of [child.stdout, child.stderr]) {
      stream?.off("data", collect);
      if (stream instanceof Socket && stream.readable) keepReading(stream, options.onLaterOutput);
    }
  } catch (error) {
    fault = (error as Error).message;
  }
  return { output: output.trimEnd().slice(0, OUTPUT_LIMIT), ...(fault !== undefined && { fault }) };
}

/** @returns why the command failed; `undefined` if it succeeded. */
function endOf(child: ChildProcess, signal: AbortSignal | undefined): Promise<string | undefined> {
  return new Promise((resolve) => {
    let stopReason: string | undefined;
    let timer = setTimeout(
      stop,
      COMMAND_LIMIT_MS,
      `it took longer than ${COMMAND_LIMIT_MS / 1_000} s`,
    );
    const onAbort = (): void => stop("it was stopped");
    function stop(reason: string): void {
      stopReason = reason;
      killShell(child, "SIGTERM");
      clearTimeout(timer);
      timer = setTimeout(end, GRACE_MS);
    }
    function end(fault?: string): void {
      clearTimeout(timer);
      signal?.removeEventListener("abort", onAbort);
      child.off("close", settle).off("exit", onExit);
      if (stopReason !== undefined) killShell(child);
      resolve(stopReason ?? fault);
    }
    function settle(): void {
      const { exitCode, signalCode } = child;
      if (exitCode === 0) end();
      else end(exitCode === null ? `ended by ${signalCode}` : `exit code ${exitCode}`);
    }
    function onExit(): void {
      if (stopReason !== undefined) return;
      // From now on, what the command has started is not ours to end.
      signal?.removeEventListener("abort", onAbort);
      clearTimeout(timer);
      timer = setTimeout(settle, LAST_OUTPUT_MS);
    }
    signal?.addEventListener("abort", onAbort);
    child.on("error", (error) => end(error.message));
    child.once("close", settle).once("exit", onExit);
  });
}

/**
 * A server dies of SIGPIPE if nobody reads its output, and it may outlive this process. So a process
 * of its own reads the output: it passes it on while we are there, and drops it afterwards.
 */
function keepReading(output: Socket, onOutput: (text: string) => void): void {
  const follow = (stream: Socket): void => {
    stream.on("data", (chunk: Buffer) => onOutput(chunk.toString().trimEnd()));
    stream.on("error", () => stream.destroy());
    stream.unref().resume();
  };
  // Windows has no SIGPIPE.
  if (process.platform === "win32") return follow(output);
  const relay = startShell("cat; exec cat >/dev/null", {
    hasOwnGroup: true,
    stdio: [output, "pipe", "ignore"],
  });
  relay.once("error", () => follow(output));
  relay.once("spawn", () => {
    output.destroy();
    if (relay.stdout instanceof Socket) follow(relay.stdout);
  });
  relay.unref();
}
