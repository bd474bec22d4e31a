/** The scenario fixture. Starts agents and passes their settings through a file or as flags. */
import { type ChildProcess, spawn } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { connectRpc, type RpcClient } from "@x/agent/rpc-client";
import { freePort } from "@x/test-support";
import { configKeys } from "../../../../packages/agent/src/config/config-keys.ts";
import { flagName } from "../../../../packages/agent/src/config/settings/setting.ts";
import { AgentGroup, type AgentProcess } from "@x/test-support/agent-process";
import type { Program } from "@x/test-support/programs";

/**
 * Whether settings are passed to the agent in a configuration file or as flags. Settings that have
 * no flag always go into a file.
 */
export type Form = "file" | "flags";

/** Agent settings. Nested settings use dotted names, such as `mdns.interface`. */
type Settings = Readonly<Record<string, unknown>>;

/** Owns the processes and temporary files of one scenario run. */
export class ScenarioHarness {
  readonly program: Program;
  readonly form: Form;
  readonly #directory = mkdtempSync(join(tmpdir(), "every-entry-"));
  readonly #group = new AgentGroup();
  readonly #children: ChildProcess[] = [];
  readonly #clients: RpcClient[] = [];
  #fileCount = 0;

  constructor(program: Program, form: Form) {
    this.program = program;
    this.form = form;
  }

  path(name: string): string {
    return join(this.#directory, name);
  }

  write(name: string, content: string): string {
    const path = this.path(name);
    writeFileSync(path, content);
    return path;
  }

  /** Reads a temporary file. Returns an empty string if the file does not exist yet. */
  read(name: string): string {
    try {
      return readFileSync(this.path(name), "utf8");
    } catch {
      return "";
    }
  }

  /** Starts an agent and waits until it runs. */
  async start(settings: Settings): Promise<AgentProcess> {
    const agent = await this.launch(settings);
    await agent.sees("Log data will now stream in");
    return agent;
  }

  /**
   * Starts an agent without waiting for it to run. By default, the agent is named `one`, and uses
   * free ports and the `local` profile.
   */
  async launch(settings: Settings): Promise<AgentProcess> {
    const [bindPort, rpcPort] = [await freePort(), await freePort()];
    const all: Settings = {
      node_name: "one",
      bind: `127.0.0.1:${bindPort}`,
      rpc_addr: `127.0.0.1:${rpcPort}`,
      profile: "local",
      ...settings,
    };
    const portOf = (key: string): number => Number(/\d+$/.exec(String(all[key]))?.[0]);
    return this.#group.launch(this.program, {
      node: String(all["node_name"]),
      isBare: true,
      bindPort: portOf("bind"),
      rpcPort: portOf("rpc_addr"),
      flags: this.#words(all),
    });
  }

  /**
   * Opens an RPC client, which is cheaper than spawning the CLI. The client is disconnected when
   * the harness is closed.
   */
  async client(agent: AgentProcess, authKey?: string): Promise<RpcClient> {
    const client = await connectRpc({
      address: agent.rpc,
      ...(authKey === undefined ? {} : { authKey }),
    });
    this.#clients.push(client);
    return client;
  }

  /**
   * Starts a background command, which runs until the scenario ends.
   *
   * @param executable - an executable to run instead of `serf`.
   * @returns a function that returns the command's output so far.
   */
  background(words: readonly string[], executable?: string): () => string {
    const { program } = this;
    const child =
      executable === undefined
        ? spawn(program.executable, [...program.words, ...words])
        : spawn(executable, words);
    let output = "";
    for (const stream of [child.stdout, child.stderr]) {
      stream.on("data", (chunk: Buffer) => void (output += chunk.toString()));
    }
    this.#children.push(child);
    return () => output;
  }

  async close(): Promise<void> {
    for (const child of this.#children) child.kill();
    await Promise.all(this.#clients.map((client) => client.close()));
    await this.#group.close();
    rmSync(this.#directory, { recursive: true, force: true });
  }

  #words(settings: Settings): readonly string[] {
    const words: string[] = [];
    const inFile: Record<string, unknown> = {};
    for (const [key, value] of Object.entries(settings)) {
      const flags = this.form === "flags" ? flagWords(key, value) : undefined;
      const [group = "", inner] = key.split(".");
      if (flags !== undefined) words.push(...flags);
      else if (inner === undefined) inFile[key] = value;
      else inFile[group] = { ...(inFile[group] as object | undefined), [inner]: value };
    }
    if (Object.keys(inFile).length === 0) return words;
    this.#fileCount += 1;
    const directory = `config-${this.#fileCount}`;
    mkdirSync(this.path(directory));
    const file = this.write(join(directory, "agent.json"), JSON.stringify(inFile));
    // Vary the flag so that both `-config-file` and `-config-dir` are covered.
    const flag =
      this.form === "file" ? `-config-file=${file}` : `-config-dir=${this.path(directory)}`;
    return [flag, ...words];
  }
}

/** Returns the name of a setting's flag, without the leading dash. */
export function flagOfKey(key: string): string | undefined {
  const entry = configKeys.find((each) => each.key === key);
  return entry && flagName(entry);
}

function flagWords(key: string, value: unknown): readonly string[] | undefined {
  const flag = flagOfKey(key);
  if (flag === undefined) return undefined;
  if (key === "enable_compression") return value === false ? [`-${flag}`] : [];
  if (value === true) return [`-${flag}`];
  if (Array.isArray(value)) {
    // Only a configuration file can hold an array of objects, such as service definitions.
    if (value.some((item) => typeof item === "object")) return undefined;
    return value.map((item) => `-${flag}=${String(item)}`);
  }
  if (typeof value !== "object" || value === null) return [`-${flag}=${String(value)}`];
  return Object.entries(value).map(([name, text]) => `-${flag}=${name}=${String(text)}`);
}
