/** Runs the built agent as a child process, in a directory of its own. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdtempSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { connectRpc } from "@x/agent/rpc-client";
import { until } from "@x/test-support";
import { onTestFinished } from "vitest";
import { ourBinary, ourProgram, ourProgramWithPreload } from "@x/test-support/programs";

const PROGRAM = join(import.meta.dirname, "../../bin/serf-agent.cjs");
const FAULTS = new URL("disk-faults.mjs", import.meta.url);
const FLAGS = ["-node=foo", "-bind=127.0.0.1:0", "-rpc-addr=127.0.0.1:0", "-rpc-auth-file=token"];
const TOKEN = "full";

export type AgentProcess = Awaited<ReturnType<Machine["start"]>>;

/**
 * Returns the command line that starts the agent. The standalone binary cannot preload the disk
 * faults, so it ignores them, and a test that needs them runs on the binary's runtime instead.
 */
function agentCommand(needsDiskFaults: boolean): readonly [string, ...string[]] {
  if (ourBinary() === undefined) return [process.execPath, "--import", FAULTS.href, PROGRAM];
  const program = needsDiskFaults ? ourProgramWithPreload(fileURLToPath(FAULTS)) : ourProgram();
  return [program.executable, ...program.words, "agent"];
}

/** The files of one agent, which outlive its restarts. Everything is removed after the test. */
export class Machine {
  readonly directory: string = mkdtempSync(join(tmpdir(), "lifecycle-"));
  readonly #command: readonly [string, ...string[]];

  constructor(config: object, { needsDiskFaults = false } = {}) {
    this.#command = agentCommand(needsDiskFaults);
    onTestFinished(() => rmSync(this.directory, { recursive: true, maxRetries: 3 }));
    this.write("fault", "");
    this.write("token", TOKEN);
    this.write("agent.json", config);
  }

  write(name: string, content: unknown): void {
    const path = join(this.directory, name);
    writeFileSync(`${path}.new`, typeof content === "string" ? content : JSON.stringify(content));
    renameSync(`${path}.new`, path);
  }

  /** Returns an empty string if the file does not exist. */
  read(name: string): string {
    const path = join(this.directory, name);
    return existsSync(path) ? readFileSync(path, "utf8") : "";
  }

  spawn(...flags: string[]) {
    const [executable, ...words] = this.#command;
    const args = [...words, ...FLAGS, ...flags, "-config-file=agent.json"];
    const child = spawn(executable, args, { cwd: this.directory });
    let output = "";
    for (const stream of [child.stdout, child.stderr])
      stream.on("data", (text) => (output += text));
    const ended = once(child, "close").then(
      ([code, signal]) => (code ?? signal) as number | string,
    );
    const stop = (signal: NodeJS.Signals): typeof ended => {
      child.kill(signal);
      return ended;
    };
    onTestFinished(async () => void (await stop("SIGKILL")));
    const prints = async (text: string): Promise<void> => {
      await until(text, () => output.includes(text) || child.stdout.readableEnded);
      if (!output.includes(text)) throw new Error(`the agent has exited:\n${output}`);
    };
    return { child, ended, stop, prints, output: () => output };
  }

  async start(...flags: string[]) {
    const agent = this.spawn(...flags);
    await agent.prints("Log data will now stream");
    const address = /RPC addr: '(.*?)'/.exec(agent.output())?.[1] ?? "";
    const [http, consul] = agent.output().match(/http:\/\/[\d.:]+\//g) ?? [];
    const connect = () => connectRpc({ address, authKey: TOKEN });
    /** Paths below `agent/` go to the Consul API. */
    const request = (method: string, path: string, body?: object, token = TOKEN) =>
      fetch(`${path.startsWith("agent/") ? consul : http}v1/${path}`, {
        method,
        headers: { authorization: `Bearer ${token}`, "content-type": "application/json" },
        body: body === undefined ? null : JSON.stringify(body),
      });
    return { ...agent, connect, request, client: await connect() };
  }
}
