/** The agent and the CLI use the libraries, and must not trigger their warnings to developers. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { freePort } from "@x/test-support";
import { expect, it, onTestFinished } from "vitest";
import { AgentGroup } from "@x/test-support/agent-process";
import { ourProgram } from "@x/test-support/programs";
import { RunningProgram } from "@x/test-support/running-program";

/** Matches a process warning as Node prints it, and as the agent logs it. */
const PROCESS_WARNING = /^.*(\(node:\d+\)|\[[A-Z_]+\] \w*Warning: ).*$/gm;

type Request = readonly [method: string, path: string, body?: object];

const CONSUL_REQUESTS: readonly Request[] = [
  ["PUT", "agent/service/register", { Name: "web", Port: 80, Check: { TTL: "1h" } }],
  ["PUT", "agent/check/warn/service:web?note=slow"],
  ["PUT", "agent/check/update/service:web", { Status: "passing", Output: "fine" }],
  ["PUT", "agent/service/maintenance/web?enable=true&reason=upgrade"],
  ["PUT", "agent/service/maintenance/web?enable=false"],
  ["PUT", "agent/maintenance?enable=true"],
  ["PUT", "agent/maintenance?enable=false"],
  ["GET", "health/service/web"],
];

const HTTP_REQUESTS: readonly Request[] = [
  ["PUT", "drain", { service: "web", reason: "upgrade", for: "1h" }],
  ["DELETE", "drain?service=web"],
  ["PUT", "drain", {}],
  ["DELETE", "drain"],
  ["PATCH", "tags", { set: { zone: "a" } }],
  ["POST", "events", { name: "deploy" }],
  ["POST", "queries", { name: "load", tags: { zone: "a" }, timeout: "50ms" }],
  ["GET", "members"],
  ["GET", "services/web"],
];

const COMMANDS = [
  "heartbeat web -state=passing -output=fine",
  "drain -id=web -wait=0s",
  "drain -off -id=web",
  "tags -set role=web",
  "members -tag role=web -status=alive",
  "event deploy",
  "query -tag role=web -timeout=50ms load",
  "services web",
  "versions",
  "doctor",
  "reload",
  // These drains remain, so that the restarted agent restores them.
  "drain -service=web -for=1h -wait=0s",
  "drain -reason=upgrade -wait=0s",
];

async function send(address: string, requests: readonly Request[]): Promise<void> {
  for (const [method, path, body] of requests) {
    const response = await fetch(`http://${address}/v1/${path}`, {
      method,
      ...(body && { body: JSON.stringify(body), headers: { "content-type": "application/json" } }),
    });
    const text = await response.text();
    expect(response.ok, `${method} ${path}: ${text}`).toBe(true);
  }
}

it("emits no process warning when driven through the CLI, HTTP and the Consul API", async () => {
  const ours = ourProgram();
  const group = new AgentGroup();
  const directory = mkdtempSync(join(tmpdir(), "process-warnings-"));
  onTestFinished(async () => {
    await group.close();
    rmSync(directory, { recursive: true, force: true });
  });
  const [http, consul] = [`127.0.0.1:${await freePort()}`, `127.0.0.1:${await freePort()}`];
  const snapshot = `-snapshot=${join(directory, "snapshot")}`;
  const flags = [snapshot, `-http-addr=${http}`, `-consul-addr=${consul}`];
  const agent = await group.start(ours, { node: "web-1", flags });
  const sidecar = RunningProgram.serf(ours, [
    "ui",
    "-http-addr=127.0.0.1:0",
    `-rpc-addr=${agent.rpc}`,
  ]);
  agent.companions.push(sidecar);

  await send(consul, CONSUL_REQUESTS);
  await send(http, HTTP_REQUESTS);
  await send(await sidecar.sees(/http:\/\/(\S+)\/ui\//), HTTP_REQUESTS);
  const outputs: string[] = [];
  for (const command of COMMANDS) {
    const { exitCode, stderr } = await agent.command(ours, command.split(" "));
    // The doctor's verdict depends on the machine.
    expect(exitCode === 0 || command === "doctor", `${command}: ${stderr}`).toBe(true);
    outputs.push(stderr);
  }
  await agent.kill("SIGTERM");
  const restarted = await group.start(ours, { node: "web-1", flags });
  expect((await restarted.command(ours, ["members"])).stdout).toContain("serf.drain=upgrade");
  await restarted.kill("SIGTERM");

  outputs.push(agent.output, sidecar.output, restarted.output);
  expect(outputs.join("\n").match(PROCESS_WARNING)).toBeNull();
}, 300_000);
