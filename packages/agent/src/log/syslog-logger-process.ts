/**
 * Sends log lines to syslog through the system's `logger` program. This is needed if the syslog
 * daemon listens on a Unix datagram socket, because Node cannot open such sockets.
 *
 * Implementations of `logger` differ. The util-linux version reads a priority from each line and
 * accepts any socket path. The BusyBox (Alpine), macOS and BSD versions use a fixed priority and
 * the default socket.
 */
import { execFile, spawn } from "node:child_process";
import type { Writable } from "node:stream";

/** The installed implementation of `logger`. */
type LoggerKind = "util-linux" | "plain";

/**
 * Detects which implementation of `logger` is installed.
 *
 * @throws the system's error if `logger` cannot be run.
 */
export function findLogger(): Promise<LoggerKind> {
  return new Promise((resolve, reject) => {
    execFile("logger", ["--version"], { timeout: 5_000 }, (error, output) => {
      if (error !== null && typeof error.code === "string") reject(error);
      else resolve(output.includes("util-linux") ? "util-linux" : "plain");
    }).stdin?.end();
  });
}

/**
 * Starts a `logger`, which reads lines until its input ends.
 *
 * The process runs in its own session and ignores termination signals. Otherwise a terminal or
 * supervisor that signals all of the agent's processes would cut off the last log lines.
 *
 * Do not pass `--id` to make `logger` log under the agent's PID. In a rootless container, the
 * system rejects a message that claims the PID of another process.
 */
export function startLogger(args: readonly string[]): Promise<Writable> {
  return new Promise((resolve, reject) => {
    const script = 'trap "" HUP INT QUIT TERM; exec logger "$@"';
    const child = spawn("/bin/sh", ["-c", script, "logger", ...args], {
      stdio: ["pipe", "ignore", "ignore"],
      detached: true,
    });
    child.once("error", reject);
    child.once("exit", () => child.stdin.destroy());
    child.once("spawn", () => {
      child.off("error", reject);
      child.unref();
      resolve(child.stdin);
    });
  });
}
