import { freePort } from "@x/test-support";
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { type AddressInfo, createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { AgentGroup } from "@x/test-support/agent-process";
import { ourProgram } from "@x/test-support/programs";

it("reports an instance without a first result as neither passing nor critical", async () => {
  const [ours, group] = [ourProgram(), new AgentGroup()];
  const directory = mkdtempSync(join(tmpdir(), "pending-"));
  const silent = createServer((socket) => socket.on("error", () => {}).resume());
  onTestFinished(async () => {
    await group.close();
    silent.close();
    rmSync(directory, { recursive: true });
  });
  await once(silent.listen(0, "127.0.0.1"), "listening");
  const { port } = silent.address() as AddressInfo;
  const hung = {
    name: "web",
    id: "hung",
    port,
    check: { http: `http://127.0.0.1:${port}/`, timeout: "1m" },
  };
  const config = {
    consul_addr: `127.0.0.1:${await freePort()}`,
    services: [hung, { name: "web", port: 80 }],
  };
  writeFileSync(join(directory, "a.json"), JSON.stringify(config));
  const consul = (path: string) => fetch(`http://${config.consul_addr}/v1/${path}`);

  const agent = await group.start(ours, { node: "a", flags: [`-config-dir=${directory}`] });

  expect(await (await consul("health/service/web")).json()).toMatchObject([
    { Service: { ID: "web" } },
  ]);
  expect(await (await consul("agent/checks")).json()).toEqual({});
  expect((await consul("agent/health/service/id/hung")).status).toBe(503);
  const { stderr } = await agent.command(ours, ["services", "web", "-strict"]);
  expect(stderr).toContain("first health check has not finished");
});
