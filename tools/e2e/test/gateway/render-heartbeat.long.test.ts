/** Checks that the periodic heartbeats of `serf render` do not flood the agent's log. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { until } from "@x/test-support";
import { expect, it, onTestFinished } from "vitest";
import { AgentGroup } from "../../src/agent-process.ts";
import { ourProgram } from "../../src/programs.ts";
import { RunningProgram } from "../../src/running-program.ts";

it("serf render -heartbeat reuses its RPC connection", async () => {
  const [ours, group] = [ourProgram(), new AgentGroup()];
  const directory = mkdtempSync(join(tmpdir(), "render-heartbeat-"));
  onTestFinished(() => group.close().then(() => rmSync(directory, { recursive: true })));
  const services = [{ name: "render", check: { ttl: "1s" } }];
  writeFileSync(join(directory, "agent.json"), JSON.stringify({ services }));
  writeFileSync(join(directory, "in"), "{{ members.size }}");
  const flags = [`-config-file=${directory}/agent.json`];
  const agent = await group.start(ours, { node: "lb", flags });
  const words = ["-heartbeat=render", `-template=${directory}/in:${directory}/out`];
  agent.companions.push(RunningProgram.serf(ours, ["render", `-rpc-addr=${agent.rpc}`, ...words]));
  // The TTL expires between heartbeats, so the agent logs a state change for each heartbeat.
  const reports = (): string[] => agent.output.split(/render.* is passing/);

  await until("it has reported three times", () => reports().length > 3);

  expect(reports()[2]).not.toContain("Accepted client");
});
