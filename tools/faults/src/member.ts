/** Controls one agent process of the cluster under test, and records its events and CPU time. */
import type { ChildProcess } from "node:child_process";
import { closeSync, openSync } from "node:fs";
import { connectRpc, type RpcClient } from "@x/agent/rpc-client";
import { cpuMs } from "@x/bench/resource-usage";
import type { Program } from "@x/test-support/programs";
import { commandPort, type TestHost } from "./namespace-network.ts";

/** A cluster member whose agent can be paused, killed and restarted. */
export class FaultMember {
  readonly name: string;
  readonly host: TestHost;
  /** The names of the user events that the agent has delivered. */
  readonly heard = new Set<string>();
  /**
   * The names of the members that this agent has declared failed, with one entry for each time that
   * a `member-failed` event named the member.
   */
  readonly declaredFailed: string[] = [];
  readonly #program: Program;
  readonly #directory: string;
  #process: ChildProcess | undefined;
  #client: RpcClient | undefined;
  #previousCpuMs = 0;
  #startupCpuMs = 0;

  constructor(name: string, host: TestHost, program: Program, directory: string) {
    this.name = name;
    this.host = host;
    this.#program = program;
    this.#directory = directory;
  }

  get isRunning(): boolean {
    return this.#process !== undefined;
  }

  get snapshotFile(): string {
    return `${this.#directory}/disk/${this.name}.snapshot`;
  }

  /** Starts the agent and waits until it accepts RPC connections. */
  async start(): Promise<void> {
    const log = openSync(`${this.#directory}/${this.name}.log`, "a");
    const args = [
      ...this.#program.words,
      "agent",
      `-node=${this.name}`,
      `-bind=${this.host.address}:7946`,
      `-rpc-addr=${this.host.address}:${commandPort}`,
      `-snapshot=${this.snapshotFile}`,
    ];
    const stdio = ["ignore", log, log] as const;
    this.#process = this.host.spawn(this.#program.executable, args, { stdio: [...stdio] });
    closeSync(log);
    this.#client = await this.#connect();
    this.#startupCpuMs = processCpuMs(this.#process);
    void this.#listen(this.#client);
  }

  async join(address: string): Promise<void> {
    await this.#rpc.join([`${address}:7946`]);
  }

  /** Returns each member's status as seen by this agent, keyed by name. */
  async statuses(): Promise<Map<string, string>> {
    return new Map((await this.#rpc.members()).map(({ name, status }) => [name, status]));
  }

  async send(event: string): Promise<void> {
    await this.#rpc.userEvent(event);
  }

  /** Freezes the process to simulate an overloaded or suspended machine. */
  pause(): void {
    this.#process?.kill("SIGSTOP");
  }

  resume(): void {
    this.#process?.kill("SIGCONT");
  }

  /** Kills the process without a graceful leave. */
  async kill(): Promise<void> {
    const process = this.#process;
    if (process === undefined) return;
    this.#previousCpuMs = this.cpuMs;
    this.#process = undefined;
    const ended = new Promise((resolve) => process.once("exit", resolve));
    process.kill("SIGKILL");
    await ended;
    await this.#client?.close();
  }

  /**
   * The agent's total CPU time in milliseconds, summed across restarts. It excludes startup, which
   * `npm run bench` measures separately.
   */
  get cpuMs(): number {
    if (this.#process === undefined) return this.#previousCpuMs;
    return this.#previousCpuMs + processCpuMs(this.#process) - this.#startupCpuMs;
  }

  get #rpc(): RpcClient {
    if (this.#client === undefined) throw new Error(`${this.name} is not running`);
    return this.#client;
  }

  async #connect(): Promise<RpcClient> {
    const deadline = performance.now() + 60_000;
    for (;;) {
      try {
        return await connectRpc({ address: `${this.host.address}:${commandPort}` });
      } catch (error) {
        if (performance.now() > deadline) throw error;
        await new Promise((resolve) => setTimeout(resolve, 50));
      }
    }
  }

  async #listen(client: RpcClient): Promise<void> {
    try {
      for await (const event of client.events("user,member-failed")) {
        if (event.kind === "user") this.heard.add(event.name);
        else if ("members" in event) {
          this.declaredFailed.push(...event.members.map(({ name }) => name));
        }
      }
    } catch (error) {
      // A stream error is expected after a kill. At any other time it invalidates the results.
      if (this.isRunning && this.#client === client) throw error;
    }
  }
}

function processCpuMs({ pid }: ChildProcess): number {
  return pid === undefined ? 0 : cpuMs(pid);
}
