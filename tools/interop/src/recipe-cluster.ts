/** What the tests of the recipes share: a cluster of both programs, and servers beside it. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { freePort } from "@x/test-support";
import { type AgentGroup, type AgentProcess, allList } from "./agent-process.ts";
import { ourProgram, type Program } from "./programs.ts";
import { RunningProgram } from "./running-program.ts";

export const root: string = fileURLToPath(new URL("../../../", import.meta.url));
export const recipes: string = join(root, "examples/recipes");

/** Every agent of a recipe has a key, and this token. */
export const TOKEN = "a-token";
const SECRETS = fileURLToPath(new URL("recipe-secrets.json", import.meta.url));

/** What a command of a recipe needs to talk to its own agent with its own program. */
export function recipeEnvironment(program: Program, rpcPort: number): Record<string, string> {
  return { SERF: commandOf(program), SERF_RPC_ADDR: `127.0.0.1:${rpcPort}`, SERF_RPC_AUTH: TOKEN };
}

function commandOf(program: Program): string {
  return program.name === "ours" ? join(root, "serf") : program.executable;
}

export interface RecipeMember {
  readonly node: string;
  readonly flags: readonly string[];
  readonly env?: Record<string, string>;
  /** Flags that declare services: for our agent, or for `serf check` beside the reference's. */
  readonly services?: readonly string[];
}

/** Starts one agent with the environment of a recipe, and `serf check` if it needs one. */
export async function startMember(
  group: AgentGroup,
  program: Program,
  { node, flags, services = [], ...member }: RecipeMember,
  bindPort?: number,
): Promise<AgentProcess> {
  const rpcPort = await freePort();
  const isOurs = program.name === "ours";
  // Our agent tells its scripts how to reach it.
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

/** Starts agents that take turns between the programs, and waits until all know all. */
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
  await allList(agents, Object.fromEntries(members.map(({ node }) => [node, "alive"])));
  return agents;
}

/** Writes a file of a recipe with other ports and paths. */
export function adapted(
  file: string,
  changes: Readonly<Record<string, string>>,
  to: string,
): string {
  let text = readFileSync(join(recipes, file), "utf8");
  for (const [from, instead] of Object.entries(changes)) {
    if (!text.includes(from)) throw new Error(`${file} does not hold ${from}`);
    text = text.replaceAll(from, instead);
  }
  writeFileSync(to, text);
  return to;
}

/** Servers that a test started, ended together. */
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

/** The shell commands of a page, block by block. */
export function commandsOf(path: string): string[] {
  const page = readFileSync(join(root, path), "utf8");
  return [...page.matchAll(/```sh\n(.*?)```/gs)].map(([, commands = ""]) => commands);
}
