/** Runs one binary's agent with all listeners, and with as few timers as its settings allow. */
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { until, waitTimeoutMs } from "@x/test-support";
import { HOST } from "./sockets.ts";

/** The agent has its own network namespace. No input of the seed corpus names these ports. */
export const PORTS = { gossip: 21_946, rpc: 21_373, dns: 21_653, http: 21_080, consul: 21_500 };
export const NAME = "self";
/** The token that the seed corpus uses. */
export const TOKEN = "secret";
export const KEY: Uint8Array = new Uint8Array(32).fill(7);

const SETTINGS = {
  node_name: NAME,
  bind: `${HOST}:${PORTS.gossip}`,
  rpc_addr: `${HOST}:${PORTS.rpc}`,
  dns_addr: `${HOST}:${PORTS.dns}`,
  http_addr: `${HOST}:${PORTS.http}`,
  consul_addr: `${HOST}:${PORTS.consul}`,
  http_names: ["ops.example.com"],
  rpc_auth: TOKEN,
  tags: { role: "web" },
  // Log lines are not compared, because they are rate-limited. Formatting them must not crash.
  log_level: "debug",
  coalesce_delay: "10ms",
  // The members that the inputs describe do not exist, and must not be detected as failed.
  probe_interval: "1h",
  reconnect_interval: "1h",
  ignore_refusals: true,
  disable_flap_damping: true,
  disable_name_resolution: true,
};
/** What the agent logs when it survives an uncaught exception. */
const BUG_REPORT = /^.*Please report this bug.*$/m;
const OUTPUT_SHOWN = 3_000;

export class SubjectAgent {
  readonly #directory = mkdtempSync(join(tmpdir(), "serf-differential-"));
  readonly #child: ChildProcess;
  readonly #closed: Promise<unknown[]>;
  #output = "";

  constructor(binary: string, isEncrypted: boolean) {
    const key = isEncrypted && { encrypt_key: Buffer.from(KEY).toString("base64") };
    writeFileSync(join(this.#directory, "agent.json"), JSON.stringify({ ...SETTINGS, ...key }));
    this.#child = spawn(binary, ["agent", "-config-file=agent.json"], {
      cwd: this.#directory,
      env: { BUN_ENABLE_CRASH_REPORTING: "0" },
    });
    for (const stream of [this.#child.stdout, this.#child.stderr]) {
      stream?.setEncoding("latin1").on("data", (chunk: string) => (this.#output += chunk));
    }
    this.#closed = once(this.#child, "close");
  }

  started(): Promise<void> {
    const hasStarted = () => this.#output.includes("Log data will now stream in");
    return this.survives("its start", () => until("the agent starts", hasStarted));
  }

  /**
   * Runs an action that waits for the agent.
   *
   * @throws {Error} if the action fails or hangs. The message has the end of the agent's output,
   *   and says whether the agent has exited.
   */
  async survives<Result>(what: string, action: () => Promise<Result>): Promise<Result> {
    let timer: NodeJS.Timeout | undefined;
    const deadline = new Promise<never>((_, reject) => {
      timer = setTimeout(() => reject(new Error("no response")), waitTimeoutMs);
    });
    try {
      return await Promise.race([action(), deadline]);
    } catch (cause) {
      const [code, signal] = await this.#kill();
      const state = signal === "SIGKILL" ? "failed" : `exited with ${String(code ?? signal)}`;
      const output = this.#output.slice(-OUTPUT_SHOWN);
      throw new Error(`the agent ${state} at ${what}. Its output ends with:\n${output}`, { cause });
    } finally {
      clearTimeout(timer);
    }
  }

  /** @throws {Error} if the agent has logged an uncaught exception. */
  async close(): Promise<void> {
    await this.#kill();
    rmSync(this.#directory, { recursive: true, force: true });
    const report = BUG_REPORT.exec(this.#output);
    if (report !== null) throw new Error(`the agent reported a bug: ${report[0]}`);
  }

  #kill(): Promise<unknown[]> {
    this.#child.kill("SIGKILL");
    return this.#closed;
  }
}
