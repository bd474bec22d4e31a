/** Network and mount namespaces that let a test use any address. Requires Linux, and usually root. */
import { spawnSync } from "node:child_process";
import { reportMissing } from "./index.ts";
import { outputOf, RunningProgram } from "./running-program.ts";

interface NamespaceOptions {
  /** Adds a user namespace in which the caller is root, so that an ordinary user can run the test. */
  readonly isRootless?: boolean;
}

function unshareFlags({ isRootless = false }: NamespaceOptions): string[] {
  return ["--net", "--mount", ...(isRootless ? ["--map-root-user"] : [])];
}

/** Checks whether namespaces can be created. If not, it warns, or throws in the full suite. */
export function canCreateNamespaces(options: NamespaceOptions = {}): boolean {
  if (spawnSync("unshare", [...unshareFlags(options), "true"]).status === 0) return true;
  reportMissing(
    `network namespaces (Linux and ${options.isRootless ? "user namespaces" : "root"})`,
  );
  return false;
}

/** An isolated network, which initially has only a loopback interface. */
export class NetworkNamespace {
  /** The process that keeps the namespaces alive. */
  readonly #holder: RunningProgram;
  readonly #options: NamespaceOptions;
  readonly #programs: RunningProgram[] = [];

  private constructor(holder: RunningProgram, options: NamespaceOptions) {
    this.#options = options;
    this.#holder = holder;
  }

  static async open(options: NamespaceOptions = {}): Promise<NetworkNamespace> {
    const script = "ip link set lo up && echo ready && exec sleep 3600";
    const holder = new RunningProgram("unshare", [...unshareFlags(options), "sh", "-c", script]);
    await holder.sees("ready");
    return new NetworkNamespace(holder, options);
  }

  /** Connects two namespaces with a veth pair. Both ends are named `eth0`. */
  async link(other: NetworkNamespace): Promise<void> {
    await this.shell(`ip link add eth0 type veth peer name eth0 netns ${other.#holder.pid}`);
    for (const network of [this, other]) await network.shell("ip link set eth0 up");
  }

  /** Runs a command in the namespace and returns its output. */
  run(...args: readonly string[]): Promise<string> {
    return outputOf("nsenter", this.#enter(args));
  }

  shell(script: string): Promise<string> {
    return this.run("sh", "-ec", script);
  }

  /** Starts a background process in the namespace. `close` kills it. */
  start(...args: readonly string[]): RunningProgram {
    const program = new RunningProgram("nsenter", this.#enter(args));
    this.#programs.push(program);
    return program;
  }

  async close(): Promise<void> {
    await Promise.all([...this.#programs, this.#holder].map((program) => program.kill()));
  }

  #enter(args: readonly string[]): readonly string[] {
    const user = this.#options.isRootless ? ["--user", "--preserve-credentials"] : [];
    return [`--target=${this.#holder.pid}`, ...user, "--net", "--mount", "--", ...args];
  }
}
