/** `serf services` on an agent that does not know all members or instances. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { freePort, until } from "@x/test-support";
import { expect, it, onTestFinished } from "vitest";
import { RunningAgents } from "../../../agent/test/support/running-agents.ts";
import { realAgent } from "../support/real-agent.ts";

const STRICT = ["services", "web", "-strict"];

it("services -strict fails until an agent with seeds has reached another member", async () => {
  const [agents, seedPort] = [new RunningAgents(), await freePort()];
  onTestFinished(() => agents.close());
  const retryJoin = [`127.0.0.1:${seedPort}`];
  const { serf } = await realAgent("web-1", { tags: { role: "web" }, retryJoin });

  expect(await serf(STRICT)).toEqual({
    exitCode: 1,
    stdout: expect.stringMatching(/^web-1 .*passing/) as string,
    stderr: expect.stringMatching(
      /^Warning: this list is incomplete: .*\nError: the agent has reached no other member/,
    ) as string,
  });
  await agents.start("seed", {}, seedPort);
  await expect.poll(() => serf(STRICT)).toMatchObject({ exitCode: 0, stderr: "" });
});

it("services warns of a member that is missing since a restart, and of its unknown instances", async () => {
  const directory = mkdtempSync(join(tmpdir(), "services-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  // Only a service document can tell this instance's ID, and nothing makes `lb` fetch it.
  const check = { ttl: "1h", status: "passing" } as const;
  const web = await realAgent("web-1", {
    services: [{ name: "web", id: "blue", port: 80, check }],
  });
  const config = { retryJoin: [web.address], snapshotPath: join(directory, "snapshot") };
  const first = await realAgent("lb", config);
  await until("lb knows web-1", () => first.alive().includes("web-1"));
  await Promise.all([first.agent.close(), web.agent.close()]);
  const restarted = await realAgent("lb", { ...config, readyTimeoutMs: 1 });

  const { exitCode, stderr } = await restarted.serf(["services"]);

  expect([exitCode, ...stderr.split("\n")]).toEqual([
    0,
    expect.stringMatching(/^Warning: this list is incomplete: ./),
    "Warning: missing since the agent started: web-1. If a member is permanently gone, run 'serf force-leave -prune NAME'",
    "Warning: the services of web-1 may be incomplete: their service document cannot be fetched from a failed member",
    "",
  ]);
});
