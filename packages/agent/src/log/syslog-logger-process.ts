/**
 * Uses the system's `logger` program to send lines to a syslog daemon with a datagram socket, which
 * Node cannot open.
 *
 * Several programs have this name. The one of util-linux reads a priority at the start of each line
 * and can use any socket path. Those of BusyBox (Alpine), macOS and the BSDs have one priority for
 * all lines and use only the default socket.
 */
import { execFile, spawn } from "node:child_process";
import type { Writable } from "node:stream";

/** Which options the installed `logger` has. */
export type LoggerKind = "util-linux" | "plain";

/** @returns which `logger` is installed. @throws the system's error if there is none. */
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
 * It runs in its own session and ignores the usual signals. Otherwise a signal to all processes of
 * the agent, from a terminal or a supervisor, would also stop the agent's last lines. The option
 * `--id` is not used: it sends the agent's process number, which the system refuses in a container
 * without root.
 */
export function startLogger(words: readonly string[]): Promise<Writable> {
  return new Promise((resolve, reject) => {
    const script = 'trap "" HUP INT QUIT TERM; exec logger "$@"';
    const child = spawn("/bin/sh", ["-c", script, "logger", ...words], {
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
