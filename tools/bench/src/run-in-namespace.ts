/**
 * Runs a measurement in Linux namespaces of its own.
 *
 * The network there carries only the packets of its agents, so they can be counted. All its processes
 * end with it, even if it crashes or hangs, so none of them disturbs the next measurement.
 */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { text } from "node:stream/consumers";
import { fileURLToPath } from "node:url";
import type { Programs } from "./run-interleaved.ts";
import type { Values } from "./results.ts";

/** What to measure. */
export interface Job {
  readonly name: string;
  readonly programs: Programs;
  readonly isShort: boolean;
}

/** @throws {Error} if the measurement fails, or takes longer than `limitMs`. */
export async function measureIsolated(job: Job, limitMs: number): Promise<Values> {
  const user = process.getuid?.() === 0 ? [] : ["--map-root-user"];
  const namespaces = [...user, "--net", "--pid", "--mount-proc", "--kill-child"];
  const loopback = ["sh", "-c", 'ip link set lo up && exec "$0" "$@"'];
  const script = fileURLToPath(new URL("isolated-main.ts", import.meta.url));
  const node = [process.execPath, "--conditions=@x/source", "--import=tsx", script];
  const words = [...namespaces, ...loopback, ...node, JSON.stringify(job)];
  const child = spawn("unshare", words, {
    cwd: fileURLToPath(new URL(".", import.meta.url)),
    stdio: ["ignore", "pipe", "inherit"],
    timeout: Math.ceil(limitMs),
    killSignal: "SIGKILL",
  });
  const kill = (): void => void child.kill("SIGKILL");
  process.once("exit", kill);
  const [output] = await Promise.all([text(child.stdout), once(child, "close")]);
  process.off("exit", kill);
  if (child.killed) throw new Error(`it took more than ${Math.round(limitMs / 1_000)} s`);
  if (child.exitCode !== 0) throw new Error("see the lines above");
  return JSON.parse(output) as Values;
}
