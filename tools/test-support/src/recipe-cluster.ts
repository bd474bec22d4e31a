/**
 * Fixtures for testing `examples/recipes`: a cluster that mixes our agents with HashiCorp Serf, and
 * third-party servers.
 */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { freePort } from "./index.ts";
import { type AgentGroup, type AgentProcess, waitForMemberLists } from "./agent-process.ts";
import { ourCommand, ourProgram, type Program } from "./programs.ts";
import { RunningProgram } from "./running-program.ts";

export const root: string = join(import.meta.dirname, "../../../");
export const recipes: string = join(root, "examples/recipes");

/** The RPC token of every agent. It must match `recipe-secrets.json`. */
export const TOKEN = "a-token";
const SECRETS = join(import.meta.dirname, "recipe-secrets.json");

/** Returns the environment variables that a recipe's scripts need to call the local agent. */
export function recipeEnvironment(program: Program, rpcPort: number): Record<string, string> {
  return { SERF: commandOf(program), SERF_RPC_ADDR: `127.0.0.1:${rpcPort}`, SERF_RPC_AUTH: TOKEN };
}

function commandOf(program: Program): string {
  return program.name === "ours" ? ourCommand() : program.executable;
}

export interface RecipeMember {
  readonly node: string;
  readonly flags: readonly string[];
  readonly env?: Record<string, string>;
  /** Flags that declare services. With HashiCorp Serf, they go to a `serf check` sidecar. */
  readonly services?: readonly string[];
}

/**
 * Starts one agent with the environment variables that the recipes expect. If the agent is
 * HashiCorp Serf and has services, this also starts a `serf check` sidecar to run their health
 * checks.
 */
export async function startMember(
  group: AgentGroup,
  program: Program,
  { node, flags, services = [], ...member }: RecipeMember,
  bindPort?: number,
): Promise<AgentProcess> {
  const rpcPort = await freePort();
  const isOurs = program.name === "ours";
  // Our agent passes its RPC address and token to scripts automatically.
  const given = isOurs ? { SERF: commandOf(program) } : recipeEnvironment(program, rpcPort);
  const env = { ...given, ...member.env };
  const agent = await group.start(program, {
    node,
    rpcPort,
    token: TOKEN,
    ...(bindPort !== undefined && { bindPort }),
    flags: ["-profile=local", `-config-file=${SECRETS}`, ...flags, ...(isOurs ? services : [])],
    env,
  });
  if (!isOurs && services.length > 0) {
    const { executable, words } = ourProgram();
    const check = new RunningProgram(executable, [...words, "check", ...services], env);
    agent.companions.push(check);
    await check.sees("Running health checks for member");
  }
  return agent;
}

/** Starts a cluster whose agents alternate between `programs`, and waits for it to converge. */
export async function startCluster(
  group: AgentGroup,
  programs: readonly Program[],
  members: readonly RecipeMember[],
): Promise<AgentProcess[]> {
  const agents: AgentProcess[] = [];
  for (const [index, member] of members.entries()) {
    const program = programs[index % programs.length];
    if (program === undefined) throw new Error("a cluster needs a program");
    const [first] = agents;
    const joining = first === undefined ? [] : [`-join=${first.bind}`];
    agents.push(
      await startMember(group, program, { ...member, flags: [...joining, ...member.flags] }),
    );
  }
  await waitForMemberLists(agents, Object.fromEntries(members.map(({ node }) => [node, "alive"])));
  return agents;
}

/**
 * Copies a file from `examples/recipes` to the path `to`, and returns that path. Each key of
 * `changes` is replaced with its value, for example to substitute test ports and paths.
 */
export function adapted(
  file: string,
  changes: Readonly<Record<string, string>>,
  to: string,
): string {
  let text = readFileSync(join(recipes, file), "utf8");
  for (const [from, replacement] of Object.entries(changes)) {
    if (!text.includes(from)) throw new Error(`${file} does not hold ${from}`);
    text = text.replaceAll(from, replacement);
  }
  writeFileSync(to, text);
  return to;
}

/** Tracks the servers that a test starts, so that `close` can stop them all. */
export class ServerGroup {
  readonly #servers: RunningProgram[] = [];

  start(executable: string, words: readonly string[]): RunningProgram {
    const server = new RunningProgram(executable, words, { SERF_RPC_AUTH: TOKEN });
    this.#servers.push(server);
    return server;
  }

  close(): void {
    for (const server of this.#servers.splice(0)) server.signal("SIGTERM");
  }
}

/** Extracts the `sh` code blocks from a Markdown file. */
export function commandsOf(path: string): string[] {
  const page = readFileSync(join(root, path), "utf8");
  return [...page.matchAll(/```sh\n(.*?)```/gs)].map(([, commands = ""]) => commands);
}
