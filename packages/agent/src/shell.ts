/**
 * Runs an operator's command in the system's shell: `/bin/sh`, or `cmd.exe` on Windows.
 *
 * Handlers, checks and the commands of templates all start and end their processes here.
 *
 * @packageDocumentation
 */
import { type ChildProcess, execFile, spawn, type SpawnOptions } from "node:child_process";
import { findDescendants } from "./descendants.ts";

const TASKKILL_LIMIT_MS = 10_000;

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
      process.emitWarning(`taskkill has failed, so what the command started may still run: ${why}`);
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
