/**
 * A three-agent testbed that runs `serf doctor` and applies the fixes that it suggests.
 *
 * It must run in a network namespace of its own, because `namespace-network.ts` creates a bridge
 * and virtual links there.
 */
import type { ChildProcess } from "node:child_process";
import { once } from "node:events";
import { chmodSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { until } from "@x/test-support";
import { createHosts, type TestHost } from "./namespace-network.ts";

/** Selects the Serf implementation for each machine, and the IP version. */
export interface TestbedSetup {
  /** Our executable, followed by any arguments that precede the subcommand. */
  readonly ours: readonly string[];
  readonly reference?: string;
  /** The machines that run HashiCorp Serf. */
  readonly theirs?: readonly MachineName[];
  readonly isIpv6?: boolean;
}

/**
 * The role of a machine in the testbed. Agents join the cluster through `seed`, and faults are
 * usually injected on `sick`. `other` is an ordinary member, and `idle` runs no agent.
 */
type MachineName = "seed" | "other" | "sick" | "idle";

/** The output of `serf doctor -format=json`. */
export interface DoctorReport {
  readonly findings: readonly Readonly<
    Record<"kind" | "member" | "problem" | "evidence" | "fix", string>
  >[];
  readonly unchecked: readonly string[];
}

/** Values for the placeholders KEY and LABEL in a suggested fix. */
export const CLUSTER_KEY = Buffer.alloc(32, 1).toString("base64");
export const CLUSTER_LABEL = "production";

/**
 * The timeout for each wait in a scenario. It is long enough for failure detection followed by a
 * reconnect.
 */
export const WAIT_TIMEOUT_MS = 120_000;

/** A test host (a network namespace) and the agent that runs on it. */
export class Machine {
  readonly role: MachineName;
  readonly name: string;
  address: string;
  /** The flags for the agent's next start. */
  flags: string[] = [];
  /** A wrapper command for the agent, such as `prlimit`. */
  prefix: readonly string[] = [];
  /** The agent's standard output, accumulated across restarts. */
  output = "";
  readonly #host: TestHost;
  readonly #setup: TestbedSetup;
  #agent: ChildProcess | undefined;

  constructor(role: MachineName, host: TestHost, setup: TestbedSetup) {
    this.role = role;
    this.name = `ip-${host.address.replaceAll(".", "-")}.eu-west-1.compute.internal`;
    this.address =
      setup.isIpv6 === true ? host.address.replace("10.77.0.", "fd77::") : host.address;
    this.#host = host;
    this.#setup = setup;
  }

  /** The agent's gossip address as `ip:port`. */
  get endpoint(): string {
    return this.address.includes(":") ? `[${this.address}]:7946` : `${this.address}:7946`;
  }

  /**
   * Runs a shell command on this host, and returns its output and exit code. Within the command,
   * `serf` runs our CLI.
   */
  async tryShell(line: string): Promise<{ readonly output: string; readonly code: unknown }> {
    const script = `ours=("$@"); serf() { "\${ours[@]}" "$@"; }; exec 2>&1; ${line}`;
    const child = this.#host.spawn("bash", ["-c", script, "bash", ...this.#setup.ours], {
      stdio: ["ignore", "pipe", "ignore"],
    });
    const [output, [code]] = await Promise.all([
      child.stdout === null ? "" : text(child.stdout),
      once(child, "exit"),
    ]);
    return { output, code };
  }

  /**
   * Runs a shell command on this host and returns its output.
   *
   * @throws if the command fails.
   */
  async shell(line: string): Promise<string> {
    const { output, code } = await this.tryShell(line);
    if (code !== 0) throw new Error(`'${line}' has failed on ${this.role}: ${output}`);
    return output;
  }

  /** Adds an nftables drop rule, using Debian's default layout of tables and chains. */
  async drop(hook: "input" | "output", match: string, table = "filter"): Promise<void> {
    const chains = ["input", "output"].map(
      (name) =>
        `chain ${name} { type filter hook ${name} priority 0; ${name === "input" ? "iif" : "oif"} lo accept; }`,
    );
    await this.shell(
      `nft 'table inet ${table} { ${chains.join("; ")}; }' && nft 'add rule inet ${table} ${hook} ${match} drop'`,
    );
  }

  /** Starts or restarts the agent, and waits for its startup banner. */
  async start(...moreFlags: readonly string[]): Promise<void> {
    await this.kill();
    this.flags.push(...moreFlags);
    const { ours, reference = "", theirs = [] } = this.#setup;
    const [executable = "", ...args] = [
      ...this.prefix,
      ...(theirs.includes(this.role) ? [reference] : ours),
      "agent",
      `-node=${this.name}`,
      ...this.flags,
    ];
    const agent = this.#host.spawn(executable, args, { stdio: ["ignore", "pipe", "inherit"] });
    this.#agent = agent;
    const start = this.output.length;
    agent.stdout?.on("data", (chunk: Buffer) => (this.output += chunk.toString()));
    await until(
      `the agent of ${this.role} runs`,
      () => {
        if (agent.exitCode !== null)
          throw new Error(`the agent of ${this.role} has ended: ${this.output.slice(start)}`);
        return this.output.includes("Log data will now stream in", start);
      },
      WAIT_TIMEOUT_MS,
    );
  }

  signal(signal: NodeJS.Signals): void {
    this.#agent?.kill(signal);
  }

  /** Stops the agent. SIGINT causes a graceful leave. */
  async kill(signal: NodeJS.Signals = "SIGKILL"): Promise<void> {
    const agent = this.#agent;
    this.#agent = undefined;
    if (agent === undefined || agent.exitCode !== null || agent.signalCode !== null) return;
    agent.kill(signal);
    await once(agent, "exit");
  }

  get isRunning(): boolean {
    return this.#agent?.exitCode === null;
  }

  /** Waits until the agent lists exactly `count` members with the given status. */
  sees(count: number, status = "alive"): Promise<void> {
    return until(
      `${this.role} has ${count} members that are ${status}`,
      async () => {
        return (
          (await this.shell(`serf members -status=${status}`)).split("\n").filter(Boolean)
            .length === count
        );
      },
      WAIT_TIMEOUT_MS,
    );
  }

  /** Waits until the agent's output contains the string. */
  prints(wanted: string): Promise<void> {
    return until(
      `${this.role} prints ${wanted}`,
      () => this.output.includes(wanted),
      WAIT_TIMEOUT_MS,
    );
  }

  /**
   * Runs `serf doctor` on this host and returns its report.
   *
   * @throws unless the exit code is 0 without findings, or 1 with findings.
   */
  async doctor(): Promise<DoctorReport> {
    const { output, code } = await this.tryShell("serf doctor -format=json");
    const report = output.startsWith("{") ? (JSON.parse(output) as DoctorReport) : undefined;
    if (report === undefined || code !== Number(report.findings.length > 0)) {
      throw new Error(`serf doctor on ${this.role} has ended with ${String(code)}: ${output}`);
    }
    return report;
  }

  async close(): Promise<void> {
    await this.kill();
    this.#host.close();
  }
}

/** The four test hosts and the temporary directory on which a `serf doctor` scenario runs. */
export class DoctorTestbed {
  readonly seed: Machine;
  readonly other: Machine;
  readonly sick: Machine;
  /** A host that runs no agent. */
  readonly idle: Machine;
  readonly folder: string = mkdtempSync(join(tmpdir(), "doctor-lab-"));
  readonly setup: TestbedSetup;

  constructor(setup: TestbedSetup) {
    const [first, second, third, fourth] = createHosts(4) as [
      TestHost,
      TestHost,
      TestHost,
      TestHost,
    ];
    this.seed = new Machine("seed", first, setup);
    this.other = new Machine("other", second, setup);
    this.sick = new Machine("sick", third, setup);
    this.idle = new Machine("idle", fourth, setup);
    this.setup = setup;
    chmodSync(this.folder, 0o755);
  }

  get machines(): readonly Machine[] {
    return [this.seed, this.other, this.sick];
  }

  /** Configures each machine's address and the agent flags for joining the seed. */
  async prepare(): Promise<void> {
    for (const machine of [...this.machines, this.idle]) {
      if (this.setup.isIpv6 === true) {
        await machine.shell(
          `ip -4 address flush dev eth0 && ip address add ${machine.address}/64 dev eth0 nodad`,
        );
      }
      machine.flags.push(`-bind=${machine.endpoint}`, "-retry-interval=1s");
      if (machine !== this.seed) machine.flags.push(`-retry-join=${this.seed.endpoint}`);
    }
  }

  /** Starts the agents with extra flags, and waits until they list each other as alive. */
  async start(
    machines: readonly Machine[] = this.machines,
    ...flags: readonly string[]
  ): Promise<void> {
    await Promise.all(machines.map((machine) => machine.start(...flags)));
    await Promise.all(machines.map((machine) => machine.sees(machines.length)));
  }

  /** Writes a temporary JSON file and returns its path. */
  file(name: string, content: unknown): string {
    const path = join(this.folder, name);
    writeFileSync(path, JSON.stringify(content));
    return path;
  }

  /**
   * Runs a fix that `serf doctor` suggested, after filling in its placeholders. The fix runs on the
   * machines that its trailing `# on ...` comment names, or on `here` if it names none.
   */
  async apply(fix: string, here: Machine): Promise<void> {
    const [given = "", comment = ""] = fix.split("    # ");
    const command = given
      .replaceAll("=KEY", `=${CLUSTER_KEY}`)
      .replaceAll("=LABEL", `=${CLUSTER_LABEL}`)
      .replaceAll("=ADDRESS", `=${this.sick.endpoint}`)
      .replaceAll(" ADDRESS", ` ${this.seed.endpoint}`);
    const target = /^on (?:every member|\S+?(?=[,;]|: |$))/.exec(comment)?.[0].slice(3);
    const targets = this.machines.filter((machine) =>
      target === undefined
        ? machine === here
        : ["every member", machine.name, machine.address, machine.endpoint].includes(target),
    );
    if (targets.length === 0) throw new Error(`no machine is meant by '${fix}'`);
    const [, first, flags] = /^(?:(.*) && )?serf agent (.*)\.\.\.$/.exec(command) ?? [];
    for (const machine of targets) {
      if (comment.includes("first stop the agent")) await this.#stopAndWait(machine);
      if (first !== undefined) await machine.shell(first);
      if (flags === undefined) await machine.shell(command);
      else
        await machine.start(
          ...(await machine.shell(`printf '%s\\n' ${flags}`)).split("\n").filter(Boolean),
        );
    }
  }

  /** Stops an agent, and waits until no other agent lists it as alive. */
  async #stopAndWait(stopped: Machine): Promise<void> {
    await stopped.kill("SIGINT");
    for (const machine of this.machines.filter(({ isRunning }) => isRunning)) {
      await until(
        `${machine.role} does not list ${stopped.role} as alive`,
        async () => !(await machine.shell("serf members -status=alive")).includes(stopped.name),
        WAIT_TIMEOUT_MS,
      );
    }
  }

  async close(): Promise<void> {
    // Some scenarios mount a tmpfs on the state directory.
    await this.sick.tryShell(`umount --lazy ${this.folder}/state`);
    await Promise.all([...this.machines, this.idle].map((machine) => machine.close()));
    rmSync(this.folder, { recursive: true, force: true });
  }
}
