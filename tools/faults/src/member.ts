/** One agent of the cluster under test: its process, what it lists, and what it was told. */
import type { ChildProcess } from "node:child_process";
import { closeSync, openSync, readFileSync } from "node:fs";
import { connectRpc, type RpcClient } from "@x/agent/rpc-client";
import type { Program } from "../../interop/src/programs.ts";
import { commandPort, type TestHost } from "./namespace-network.ts";

const clockTicksPerSecond = 100;

/** A member, running or not. */
export class FaultMember {
  readonly name: string;
  readonly host: TestHost;
  /** User events it has delivered. */
  readonly heard = new Set<string>();
  /** Members it has called failed, each time. */
  readonly calledFailed: string[] = [];
  readonly #program: Program;
  readonly #folder: string;
  #process: ChildProcess | undefined;
  #client: RpcClient | undefined;
  #cpuMsOfEarlier = 0;
  #cpuMsOfStart = 0;

  constructor(name: string, host: TestHost, program: Program, folder: string) {
    this.name = name;
    this.host = host;
    this.#program = program;
    this.#folder = folder;
  }

  get isRunning(): boolean {
    return this.#process !== undefined;
  }

  /** Where its snapshot is. */
  get snapshotFile(): string {
    return `${this.#folder}/disk/${this.name}.snapshot`;
  }

  /** Starts the agent and waits until it takes commands. */
  async start(): Promise<void> {
    const log = openSync(`${this.#folder}/${this.name}.log`, "a");
    const words = [
      ...this.#program.words,
      "agent",
      `-node=${this.name}`,
      `-bind=${this.host.address}:7946`,
      `-rpc-addr=${this.host.address}:${commandPort}`,
      `-snapshot=${this.snapshotFile}`,
    ];
    const stdio = ["ignore", log, log] as const;
    this.#process = this.host.spawn(this.#program.executable, words, { stdio: [...stdio] });
    closeSync(log);
    this.#client = await this.#connect();
    this.#cpuMsOfStart = processCpuMs(this.#process);
    void this.#listen(this.#client);
  }

  /** Tells it whom to join. */
  async join(address: string): Promise<void> {
    await this.#rpc.join([`${address}:7946`]);
  }

  /** Name → status, as it lists the members. */
  async statuses(): Promise<Map<string, string>> {
    return new Map((await this.#rpc.members()).map(({ name, status }) => [name, status]));
  }

  async send(event: string): Promise<void> {
    await this.#rpc.userEvent(event);
  }

  /** Stops and continues the process, as a busy or suspended machine does. */
  pause(): void {
    this.#process?.kill("SIGSTOP");
  }

  resume(): void {
    this.#process?.kill("SIGCONT");
  }

  /** Ends the process without a word to anybody. */
  async kill(): Promise<void> {
    const process = this.#process;
    if (process === undefined) return;
    this.#cpuMsOfEarlier = this.cpuMs;
    this.#process = undefined;
    const ended = new Promise((resolve) => process.once("exit", resolve));
    process.kill("SIGKILL");
    await ended;
    await this.#client?.close();
  }

  /**
   * Processor time of all its processes so far, each from the moment it takes commands.
   * What a start costs is another question, which `npm run bench` answers.
   */
  get cpuMs(): number {
    if (this.#process === undefined) return this.#cpuMsOfEarlier;
    return this.#cpuMsOfEarlier + processCpuMs(this.#process) - this.#cpuMsOfStart;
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
          this.calledFailed.push(...event.members.map(({ name }) => name));
        }
      }
    } catch (error) {
      // The stream ends with its process; any other end spoils the figures.
      if (this.isRunning && this.#client === client) throw error;
    }
  }
}

function processCpuMs({ pid }: ChildProcess): number {
  const text = readFileSync(`/proc/${pid}/stat`, "utf8");
  // After the name in brackets, which may hold blanks, user and system time are fields 12 and 13.
  const fields = text.slice(text.lastIndexOf(")") + 2).split(" ");
  const ticks = Number(fields[11]) + Number(fields[12]);
  return (ticks * 1_000) / clockTicksPerSecond;
}
