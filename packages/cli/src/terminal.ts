/**
 * Everything that a command uses of its process: output streams, the environment, and Ctrl-C.
 *
 * Commands take it as an argument, so that tests run them without a process.
 */

import type { LogLevel } from "@x/agent";
import type { WithPriority } from "@x/agent/formats/internal";
import { encodeText } from "@x/agent/rpc-client";

/** The process I/O and signals available to commands. */
export interface Terminal {
  /** For all output of commands, including errors. Source: CLI specification §1. */
  writeOut(text: string): void;
  /** Only for the list of commands, help, and errors of the flag parser. */
  writeErr(text: string): void;
  /** Adds journal priorities to text before it is written. @internal */
  readonly withPriority?: WithPriority;
  readonly environment: Readonly<Record<string, string | undefined>>;
  /** Whether the output is a terminal. Only then are there colours and updated lines. */
  readonly isInteractive: boolean;
  /** Whether standard error is a terminal; absent = no. */
  readonly isErrInteractive?: boolean;
  /** Whether standard error is discarded (`2>/dev/null`); absent = no. */
  readonly isErrDiscarded?: boolean;
  readonly columns: number;
  readonly rows: number;
  /** Aborted when the user presses Ctrl-C. */
  readonly interrupt: AbortSignal;
  /** Aborted when the user presses q or Ctrl-C; absent = only Ctrl-C. */
  readonly quit?: AbortSignal;
  /** Aborted by Ctrl-C or SIGTERM, as a supervisor sends it; absent = only Ctrl-C. */
  readonly stop?: AbortSignal;
  /** Calls the listener for every SIGHUP, which then no longer ends the process. */
  onHangUp?(listener: () => void): void;
  /** Random bytes for new keys. @throws if the system has none. */
  randomBytes(length: number): Uint8Array;
  /** Reads a small file that a flag names. @throws the system's error. */
  readFile(path: string): string;
  /**
   * Reads any bytes; the path `-` means standard input. If absent, `readFile` is used.
   *
   * @throws the system's error, or one that names the limit.
   */
  readBytes?(path: string, limitBytes: number): Promise<Uint8Array>;
  /** Hides the command line of this process in process lists, as far as the system allows it. */
  hideWords(): void;
}

/** Writes a message and a newline. The level only sets the priority in the systemd journal. */
export function writeLog(
  terminal: Terminal,
  level: LogLevel,
  text: string,
  stream: "stdout" | "stderr" = "stderr",
): void {
  const lines = `${terminal.withPriority?.(stream, level, text) ?? text}\n`;
  if (stream === "stdout") terminal.writeOut(lines);
  else terminal.writeErr(lines);
}

/**
 * Reads the file that a flag names; `-` means standard input.
 *
 * @throws if it is too long or cannot be read.
 */
export async function readInput(
  terminal: Terminal,
  path: string,
  limitBytes: number,
): Promise<Uint8Array> {
  return terminal.readBytes?.(path, limitBytes) ?? encodeText(terminal.readFile(path));
}
