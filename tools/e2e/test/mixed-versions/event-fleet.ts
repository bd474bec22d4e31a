import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { until } from "@x/test-support";
import { onTestFinished } from "vitest";
import { AgentGroup, type AgentProcess } from "@x/test-support/agent-process";
import { ourProgram, type Program } from "@x/test-support/programs";

const ours = ourProgram();

/** Agents with snapshots, whose handlers write the name of each event to a file. */
export class EventFleet {
  readonly #group = new AgentGroup();
  readonly #directory = mkdtempSync(join(tmpdir(), "event-fleet-"));

  constructor() {
    onTestFinished(async () => {
      await this.#group.close();
      rmSync(this.#directory, { recursive: true, force: true });
    });
  }

  snapshotOf(node: string): string {
    return join(this.#directory, node);
  }

  start(program: Program, node: string, flags: readonly string[] = [], bindPort?: number) {
    const file = `${this.snapshotOf(node)}.events`;
    writeFileSync(file, "", { flag: "a" });
    const handler = `-event-handler=user=echo $SERF_USER_EVENT >> ${file}`;
    return this.#group.start(program, {
      node,
      flags: [handler, `-snapshot=${this.snapshotOf(node)}`, ...flags],
      ...(bindPort !== undefined && { bindPort }),
    });
  }

  ran(node: string): readonly string[] {
    return readFileSync(`${this.snapshotOf(node)}.events`, "utf8")
      .split("\n")
      .slice(0, -1);
  }

  async send(sender: AgentProcess, name: string, to: readonly AgentProcess[]): Promise<void> {
    const { exitCode, stderr } = await sender.command(ours, ["event", "-coalesce=false", name]);
    if (exitCode !== 0) throw new Error(`${sender.node} did not send ${name}: ${stderr}`);
    await this.awaitEvent(name, to);
  }

  async awaitEvent(name: string, agents: readonly AgentProcess[]): Promise<void> {
    const hasRun = (): boolean => agents.every(({ node }) => this.ran(node).includes(name));
    await until(`the handlers have run ${name}`, hasRun, 100_000);
  }
}
