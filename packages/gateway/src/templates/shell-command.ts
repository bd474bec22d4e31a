/** Runs the commands and checks of templates. */
import { Socket } from "node:net";
import { runShell, startShell } from "@x/agent/shell/internal";

/** The longest time of a command, in milliseconds. */
export const COMMAND_TIMEOUT_MS = 30_000;
/** How long a command has between SIGTERM and SIGKILL, in milliseconds. */
const GRACE_MS = 2_000;
/** How many characters of the output are kept. */
const OUTPUT_LIMIT = 4_000;
/** In UTF-8 each of them has three bytes at most. */
const OUTPUT_LIMIT_BYTES = 3 * OUTPUT_LIMIT;
/** How long after the end of a command its output becomes later output, in milliseconds. */
const LAST_OUTPUT_MS = 100;

export interface CommandOptions {
  /** Ends the command and everything that it has started. */
  readonly signal?: AbortSignal | undefined;
  /** Called with what a server prints that the command has left running. */
  readonly onLaterOutput: (text: string) => void;
}

export interface CommandOutcome {
  /** Why the command failed; absent if it succeeded. */
  readonly fault: string | undefined;
  readonly output: string;
}

/** Never rejects: errors are in the result. */
export async function runCommand(
  command: string,
  options: CommandOptions,
): Promise<CommandOutcome> {
  const { failure, heldOutputs, output } = await runShell(command, {
    mergesOutput: true,
    limitBytes: OUTPUT_LIMIT_BYTES,
    whenFull: "keep-first",
    timeoutMs: COMMAND_TIMEOUT_MS,
    signal: options.signal,
    stopSignal: "SIGTERM",
    stopWaitMs: GRACE_MS,
    leftovers: "leave",
    lastOutputMs: LAST_OUTPUT_MS,
    timeoutText: `timed out after ${COMMAND_TIMEOUT_MS / 1_000} s`,
    exitText: ({ exitCode, signalCode }) =>
      exitCode === null ? `killed by ${signalCode}` : `exit code ${exitCode}`,
  });
  let fault = failure;
  try {
    for (const held of heldOutputs) keepReading(held, options.onLaterOutput);
  } catch (error) {
    fault = (error as Error).message;
  }
  return { fault, output: output.toString().trimEnd().slice(0, OUTPUT_LIMIT) };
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
