/** Helpers for spawning child processes and waiting for their output. */
import { type ChildProcess, execFile, spawn } from "node:child_process";
import { waitTimeoutMs, until } from "./index.ts";
import type { Program } from "./programs.ts";

/** Copies the environment but clears the RPC settings, so tests never reach the user's agent. */
export function cleanEnvironment(extra: Record<string, string> = {}): NodeJS.ProcessEnv {
  const rpc = { SERF_RPC_ADDR: "", SERF_RPC_AUTH: "", SERF_RPC_AUTH_FILE: "" };
  // Depending on nsswitch.conf, Go would use the C library's resolver, whose errors differ.
  return { ...process.env, ...rpc, GODEBUG: "netdns=go", ...extra };
}

/** A long-running child process whose output is collected. */
export class RunningProgram {
  readonly #child: ChildProcess;
  readonly #title: string;
  /** The combined standard output and standard error so far. */
  output = "";
  /** The exit code: 128 if a signal killed the process, or `undefined` while it is running. */
  exitCode: number | undefined;

  constructor(
    executable: string,
    args: readonly string[],
    env: Record<string, string> = {},
    title: string = args.join(" "),
  ) {
    this.#title = title;
    this.#child = spawn(executable, args, {
      stdio: ["ignore", "pipe", "pipe"],
      env: cleanEnvironment(env),
    });
    const collect = (chunk: Buffer): void => {
      this.output += chunk.toString();
    };
    this.#child.stdout?.on("data", collect);
    this.#child.stderr?.on("data", collect);
    this.#child.once("close", (code) => {
      this.exitCode = code ?? 128;
    });
  }

  /** Starts a long-running subcommand, such as `serf ui`. */
  static serf(program: Program, args: readonly string[]): RunningProgram {
    return new RunningProgram(program.executable, [...program.words, ...args]);
  }

  get pid(): number {
    return this.#child.pid ?? -1;
  }

  /** Waits for matching output. Returns the first capture group, if any, or the whole match. */
  async sees(text: string | RegExp, withinMs?: number): Promise<string> {
    const find = (): string | undefined => {
      if (typeof text === "string") return this.output.includes(text) ? text : undefined;
      const found = text.exec(this.output);
      return found?.[1] ?? found?.[0];
    };
    const hasMatched = (): boolean => {
      const found = find() !== undefined;
      if (!found && this.exitCode !== undefined) throw new Error(`ended with ${this.exitCode}`);
      return found;
    };
    await until(`${this.#title} prints ${text}`, hasMatched, withinMs).catch((cause: Error) => {
      const message = `${this.#title} prints ${text}: ${cause.message}; its output was:\n${this.output}`;
      throw new Error(message, { cause });
    });
    return find() ?? "";
  }

  signal(signal: NodeJS.Signals): void {
    this.#child.kill(signal);
  }

  /** Waits for the process to exit, and returns the exit code. */
  async ends(withinMs?: number): Promise<number> {
    await until(`${this.#title} ends`, () => this.exitCode !== undefined, withinMs);
    return this.exitCode ?? -1;
  }

  /** Sends a signal, waits for the process to exit, and returns the exit code. */
  async kill(signal: NodeJS.Signals = "SIGKILL"): Promise<number> {
    if (this.exitCode === undefined) this.signal(signal);
    return this.ends();
  }
}

/** Runs a command and returns its standard output. */
export function outputOf(
  executable: string,
  args: readonly string[],
  timeoutMs: number = waitTimeoutMs,
): Promise<string> {
  return new Promise((resolve, reject) => {
    const options = { timeout: timeoutMs, maxBuffer: 1 << 26 };
    execFile(executable, args, options, (error, stdout, stderr) => {
      if (error) reject(new Error(`${executable} ${args.join(" ")}: ${error.message}${stderr}`));
      else resolve(stdout);
    });
  });
}

/** An HTTP response as reported by `curl`. */
export interface CurlResponse {
  readonly status: number;
  readonly type: string;
  readonly body: string;
}

/**
 * Sends an HTTP request with `curl`.
 *
 * @param args - extra arguments for `curl`, such as `-X PATCH`.
 */
export async function curl(url: string, ...args: readonly string[]): Promise<CurlResponse> {
  const format = "\n%{http_code} %{content_type}";
  const text = await outputOf("curl", ["-sSg", "-w", format, ...args, url]);
  const end = text.lastIndexOf("\n");
  const [status = "", ...type] = text.slice(end + 1).split(" ");
  return { status: Number(status), type: type.join(" "), body: text.slice(0, end) };
}
