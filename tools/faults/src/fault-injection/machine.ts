/** A test host with a host name, and the programs that run on it. */
import type { ChildProcess } from "node:child_process";
import { once } from "node:events";
import { closeSync, mkdirSync, openSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { switchAddress, type TestHost } from "../namespace-network.ts";

/** An executable and its arguments. */
export type CommandLine = readonly string[];

/**
 * Starts and stops the processes on one test host. The caller identifies each process by a `title`,
 * and its output goes to `TITLE.log`.
 */
export class Machine {
  readonly host: TestHost;
  readonly name: string;
  /** The working directory of the machine's processes. */
  readonly folder: string;
  readonly #running = new Map<string, ChildProcess>();

  constructor(host: TestHost, parentDirectory: string) {
    this.host = host;
    this.name = `ip-${host.address.replaceAll(".", "-")}.eu-west-1.compute.internal`;
    this.folder = join(parentDirectory, this.name);
    mkdirSync(this.folder, { recursive: true });
    writeFileSync(join(this.folder, "resolv.conf"), `nameserver ${switchAddress}\n`);
  }

  start(title: string, line: CommandLine): ChildProcess {
    const log = openSync(join(this.folder, `${title}.log`), "a");
    const setUp = `echo "$0" > /proc/sys/kernel/hostname
      mount --bind resolv.conf /etc/resolv.conf; exec "$@"`;
    const args = ["--uts", "--mount", "sh", "-ec", setUp, this.name, ...line];
    const child = this.host.spawn("unshare", args, {
      cwd: this.folder,
      env: { ...process.env, SERF_RPC_ADDR: "", SERF_RPC_AUTH: "", SERF_RPC_AUTH_FILE: "" },
      stdio: ["ignore", log, log],
    });
    closeSync(log);
    this.#running.set(title, child);
    child.once("exit", () => this.#running.delete(title));
    return child;
  }

  /** Runs a command and returns whether it exited with code 0. */
  async succeeds(line: CommandLine): Promise<boolean> {
    const [exitCode] = (await once(this.start("commands", line), "exit")) as [number | null];
    return exitCode === 0;
  }

  /**
   * Runs a command and waits for it to exit.
   *
   * @throws {Error} if the command fails.
   */
  async run(line: CommandLine): Promise<void> {
    if (!(await this.succeeds(line))) throw new Error(`${line.join(" ")} failed in ${this.folder}`);
  }

  signal(title: string, signal: NodeJS.Signals): void {
    this.#running.get(title)?.kill(signal);
  }

  /** Signals the process, if it is running, and waits for it to exit. */
  async stop(title: string, signal: NodeJS.Signals = "SIGKILL"): Promise<void> {
    const child = this.#running.get(title);
    if (child === undefined) return;
    child.kill(signal);
    await once(child, "exit");
  }

  async killAll(): Promise<void> {
    await Promise.all([...this.#running.keys()].map((title) => this.stop(title)));
  }
}
