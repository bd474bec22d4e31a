/** Checks that the periodic heartbeats of `serf render` do not flood the agent's log. */
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { type AddressInfo, connect, createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pipeline } from "node:stream";
import { until } from "@x/test-support";
import { expect, it, onTestFinished } from "vitest";
import { AgentGroup } from "@x/test-support/agent-process";
import { ourProgram } from "@x/test-support/programs";
import { RunningProgram } from "@x/test-support/running-program";

it("serf render -heartbeat repeats its heartbeat over the same RPC connection", async () => {
  const [ours, group] = [ourProgram(), new AgentGroup()];
  const directory = mkdtempSync(join(tmpdir(), "render-heartbeat-"));
  onTestFinished(() => group.close().then(() => rmSync(directory, { recursive: true })));
  const services = [{ name: "render", check: { ttl: "1h" } }];
  writeFileSync(join(directory, "agent.json"), JSON.stringify({ services }));
  writeFileSync(join(directory, "in"), "{{ members.size }}");
  const flags = [`-config-file=${directory}/agent.json`];
  const agent = await group.start(ours, { node: "lb", flags });
  // The TTL does not expire, because an expiry would cause a render, and with it a heartbeat.
  const heartbeats: { readonly atMs: number; readonly connection: number }[] = [];
  let connectionCount = 0;
  const proxy = createServer((client) => {
    const connection = ++connectionCount;
    pipeline(client, connect(Number(agent.rpc.split(":")[1]), "127.0.0.1"), client, () => {});
    client.on("data", (bytes) => {
      if (bytes.includes("heartbeat")) heartbeats.push({ atMs: performance.now(), connection });
    });
  }).listen(0, "127.0.0.1");
  onTestFinished(() => void proxy.close());
  await once(proxy, "listening");
  const rpc = `-rpc-addr=127.0.0.1:${(proxy.address() as AddressInfo).port}`;
  const words = ["-heartbeat=render", `-template=${directory}/in:${directory}/out`];
  agent.companions.push(RunningProgram.serf(ours, ["render", rpc, ...words]));

  // The heartbeats of the first renders follow each other closely, unlike the periodic heartbeats.
  const periodic = () =>
    heartbeats.filter(({ atMs }, index) => atMs - (heartbeats[index - 1]?.atMs ?? atMs) > 2_000);
  await until("it has sent two periodic heartbeats", () => periodic().length >= 2);

  const [first, second] = periodic();
  expect(second?.connection).toBe(first?.connection);
});
