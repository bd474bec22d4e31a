import { expect, it, onTestFinished, vi } from "vitest";
import { instanceDetails } from "../../src/agent/instance-details-cache.ts";
import { member } from "../support/members.ts";
import { ScriptedAgent } from "../support/scripted-agent.ts";

it("dates cached details by their query, not by the request that reuses them", async () => {
  const agent = new ScriptedAgent();
  agent.list = [member("a", { "service.web": "80:critical" })];
  agent.answers = [{ kind: "response", from: "a", payload: Buffer.from('{"nowMs":0}\ndisk full') }];
  const instances = agent.known.instancesOn("a");
  const clock = vi.spyOn(Date, "now").mockReturnValue(1_000);
  onTestFinished(() => clock.mockRestore());

  const first = instanceDetails(agent, instances);
  clock.mockReturnValue(4_000);
  const [, reused] = await Promise.all([first, instanceDetails(agent, instances)]);

  expect([...reused.values()]).toMatchObject([{ output: "disk full", readMs: 1_000 }]);
});
