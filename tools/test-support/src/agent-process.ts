/** Starts, controls and stops real `serf` processes on the loopback interface. */
import { execFile } from "node:child_process";
import { connectRpc } from "@x/agent/rpc-client";
import { freePort, waitTimeoutMs, until } from "./index.ts";
import type { Program } from "./programs.ts";
import { cleanEnvironment, RunningProgram } from "./running-program.ts";

export interface CommandResult {
  readonly exitCode: number;
  readonly stdout: string;
  readonly stderr: string;
}

/** Runs a `serf` command and returns its exit code and output. */
export function runCommand(
  program: Program,
  args: readonly string[],
  options: { readonly env?: Record<string, string>; readonly timeoutMs?: number } = {},
): Promise<CommandResult> {
  const { env, timeoutMs: timeout = waitTimeoutMs } = options;
  return new Promise((resolve, reject) => {
    execFile(
      program.executable,
      [...program.words, ...args],
      { env: cleanEnvironment(env), timeout, maxBuffer: 64 * 1024 * 1024 },
      (error, stdout, stderr) => {
        if (error?.killed === true) {
          reject(new Error(`serf ${args.join(" ")} did not end; so far: ${stdout}${stderr}`));
          return;
        }
        const exitCode = typeof error?.code === "number" ? error.code : error ? -1 : 0;
        resolve({ exitCode, stdout, stderr });
      },
    );
  });
}

interface AgentOptions {
  readonly node: string;
  readonly flags?: readonly string[];
  readonly env?: Record<string, string>;
  /** The RPC token that clients send. It must match the token configured through `flags`. */
  readonly token?: string;
  /** Fixed ports, for example to restart a member at the same address. Default: free ports. */
  readonly bindPort?: number;
  readonly rpcPort?: number;
  /**
   * Omits the `-node`, `-bind` and `-rpc-addr` flags that are normally added. `flags` must then
   * configure a name and addresses that match `node`, `bindPort` and `rpcPort`.
   */
  readonly isBare?: boolean;
}

/** Member statuses, keyed by member name. */
type Statuses = Readonly<Record<string, string>>;

/** A running `serf agent`. */
export class AgentProcess extends RunningProgram {
  readonly program: Program;
  readonly node: string;
  readonly bindPort: number;
  readonly rpcPort: number;
  readonly token: string;
  /** Sidecar processes, which are killed together with the agent. */
  readonly companions: RunningProgram[] = [];

  private constructor(program: Program, options: AgentOptions, bindPort: number, rpcPort: number) {
    const { env, flags = [], isBare, node } = options;
    const own = [`-node=${node}`, `-bind=127.0.0.1:${bindPort}`, `-rpc-addr=127.0.0.1:${rpcPort}`];
    const args = [...program.words, "agent", ...(isBare === true ? [] : own), ...flags];
    super(program.executable, args, env, node);
    this.program = program;
    this.node = node;
    this.bindPort = bindPort;
    this.rpcPort = rpcPort;
    this.token = options.token ?? "";
  }

  /** Starts an agent and waits until it has printed its startup banner. */
  static async start(program: Program, options: AgentOptions): Promise<AgentProcess> {
    const agent = await AgentProcess.launch(program, options);
    await agent.sees("Log data will now stream in");
    return agent;
  }

  /** Spawns an agent without waiting for it to finish starting. */
  static async launch(program: Program, options: AgentOptions): Promise<AgentProcess> {
    const bindPort = options.bindPort ?? (await freePort());
    const rpcPort = options.rpcPort ?? (await freePort());
    return new AgentProcess(program, options, bindPort, rpcPort);
  }

  override async kill(signal?: NodeJS.Signals): Promise<number> {
    await Promise.all(this.companions.map((companion) => companion.kill()));
    return super.kill(signal);
  }

  get bind(): string {
    return `127.0.0.1:${this.bindPort}`;
  }

  get rpc(): string {
    return `127.0.0.1:${this.rpcPort}`;
  }

  /**
   * Sends a signal to a newly started agent, once the agent is able to handle it. HashiCorp Serf
   * installs its signal handlers only after printing its banner. For HashiCorp Serf, this method
   * therefore waits until the first member event is logged, about a second later.
   */
  async signalAfterStart(signal: NodeJS.Signals): Promise<void> {
    if (this.program.name === "reference") await this.sees("Received event: member-");
    this.signal(signal);
  }

  /** Runs a subcommand of `program`'s CLI, with this agent's RPC address and token. */
  command(
    program: Program,
    args: readonly string[],
    options: { readonly env?: Record<string, string> } = {},
  ): Promise<CommandResult> {
    const [name = "", ...rest] = args;
    return runCommand(program, [name, `-rpc-addr=${this.rpc}`, ...rest], {
      env: { SERF_RPC_AUTH: this.token, ...options.env },
    });
  }

  /** Fetches member statuses with the CLI of `program`, or directly over RPC if it is omitted. */
  async members(program?: Program): Promise<Map<string, string>> {
    if (program === undefined) {
      await using client = await connectRpc({ address: this.rpc, authKey: this.token });
      return new Map((await client.members()).map(({ name, status }) => [name, status]));
    }
    const { stdout } = await this.command(program, ["members"]);
    const rows = stdout.split("\n").filter((line) => line !== "");
    return new Map(
      rows.map((row): [string, string] => {
        const cells = row.split(/\s{2,}/);
        return [cells[0] ?? "", cells[2]?.trim() ?? ""];
      }),
    );
  }

  /** Waits until this agent's member list contains exactly the expected members and statuses. */
  async lists(expected: Statuses, program?: Program): Promise<void> {
    const wanted = JSON.stringify(Object.entries(expected).sort());
    let last = "";
    await until(`${this.node} lists ${wanted}`, async () => {
      last = JSON.stringify([...(await this.members(program))].sort());
      return last === wanted;
    }).catch((cause: Error) => {
      throw new Error(`${cause.message}; last seen: ${last}\n${this.output}`, { cause });
    });
  }
}

/** Waits until every agent's member list contains exactly the expected members and statuses. */
export async function waitForMemberLists(
  agents: readonly AgentProcess[],
  expected: Statuses,
): Promise<void> {
  await Promise.all(agents.map((agent) => agent.lists(expected)));
}

/** Tracks the agents that a test starts, so that `close` can kill them all. */
export class AgentGroup {
  readonly #agents: AgentProcess[] = [];

  async start(program: Program, options: AgentOptions): Promise<AgentProcess> {
    const agent = await this.launch(program, options);
    await agent.sees("Log data will now stream in");
    return agent;
  }

  async launch(program: Program, options: AgentOptions): Promise<AgentProcess> {
    const agent = await AgentProcess.launch(program, options);
    this.#agents.push(agent);
    return agent;
  }

  async close(): Promise<void> {
    await Promise.all(this.#agents.splice(0).map((agent) => agent.kill()));
  }
}
