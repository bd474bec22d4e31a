/** End-to-end tests of the permissions of the services token, the read token and the RPC token. */
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { connectRpc } from "@x/agent/rpc-client";
import { startSerf } from "@x/serf/node";
import { freePort, until } from "@x/test-support";
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { AgentGroup, type AgentProcess, runCommand } from "@x/test-support/agent-process";
import { ourProgram, type Program, referenceProgram } from "@x/test-support/programs";
import { RunningProgram } from "@x/test-support/running-program";

const [FULL, READ, SERVICES] = ["the-full-token", "only-reads", "für-dienste"];
const KEY = Buffer.alloc(32, 7).toString("base64");
const ours = ourProgram();
const reference = referenceProgram();
const directory = mkdtempSync(join(tmpdir(), "services-token-"));
const group = new AgentGroup();
const ADDRESSES = ["-http-addr=[::1]:0", "-consul-addr=127.0.0.1:0"];

function file(name: string, content: object | string): string {
  writeFileSync(
    join(directory, name),
    typeof content === "string" ? content : JSON.stringify(content),
  );
  return join(directory, name);
}

const secrets = `-config-file=${file("secrets.json", { encrypt_key: KEY, rpc_auth: FULL })}`;
const tokenFlag = `-services-token-file=${file("token", `${SERVICES}\n`)}`;

async function statusOf(method: string, url: string, body?: object): Promise<number> {
  const headers = { authorization: `Bearer ${Buffer.from(SERVICES).toString("latin1")}` };
  const response = await fetch(url, { method, headers, body: body ? JSON.stringify(body) : null });
  await response.body?.cancel();
  return response.status;
}

/**
 * Tries every non-GET operation in the OpenAPI document, and returns the operations that the
 * services token may use.
 */
async function allowedChanges(base: string): Promise<string[]> {
  const { paths } = (await (await fetch(`${base}openapi.json`)).json()) as { paths: object };
  const allowed: string[] = [];
  for (const [path, methods] of Object.entries(paths) as [string, object][]) {
    for (const method of Object.keys(methods).filter((each) => each !== "get")) {
      const status = await statusOf(method.toUpperCase(), base + path.slice(1));
      if (status !== 403) allowed.push(`${method} ${path} ${status}`);
    }
  }
  return allowed;
}

afterAll(async () => {
  await group.close();
  rmSync(directory, { recursive: true });
});

describe("the services token", () => {
  let agent: AgentProcess;
  let other: AgentProcess;
  const serf = (program: Program, ...words: string[]): ReturnType<typeof runCommand> =>
    agent.command(program, words, { env: { SERF_RPC_AUTH: SERVICES } });

  beforeAll(async () => {
    const node = "ip-10-0-1-185.eu-west-1.compute.internal";
    const flags = [secrets, tokenFlag, ...ADDRESSES];
    agent = await group.start(ours, { node, flags, token: FULL });
    const second = `-config-file=${file("second.json", { services_token: SERVICES })}`;
    const otherFlags = [secrets, second, `-join=${agent.bind}`];
    other = await group.start(ours, { node: "other", flags: otherFlags, token: SERVICES });
  });

  it("allows registration, heartbeats, drains and reads over RPC", async () => {
    const job = file("job.json", {
      services: [{ name: "job", id: "nightly", check: { ttl: "1h" } }],
    });

    const results = [
      await serf(ours, "register", job),
      await serf(ours, "heartbeat", "nightly", "-state=critical", "-output=disk full"),
    ];
    await until("another member shows the output to the token", async () =>
      (await other.command(ours, ["services", "job"])).stdout.includes("disk full"),
    );
    results.push(
      await serf(ours, "drain", "-id=nightly", "-wait=0s"),
      await serf(ours, "drain", "-off", "-id=nightly"),
      await serf(ours, "deregister", "nightly"),
      await serf(ours, "members"),
      await serf(ours, "info"),
    );

    expect(results.filter(({ exitCode }) => exitCode !== 0)).toEqual([]);
  });

  it.for([ours, reference].filter((program) => program !== undefined))(
    "denies access to keys, membership changes, events and the log (CLI: $name)",
    async (program) => {
      const lines = [
        ["keys", "-list"],
        ["keys", `-install=${KEY}`],
        ["join", other.bind],
        ["force-leave", "other"],
        ["leave"],
        ["tags", "-set=role=web"],
        ["event", "deploy"],
        ["query", "deploy"],
        ["monitor"],
      ];

      for (const words of lines) {
        const { exitCode, stdout, stderr } = await serf(program, ...words);

        expect([words[0], exitCode]).toEqual([words[0], 1]);
        expect(stdout + stderr).toContain("The services token does not allow");
      }
    },
  );

  it("allows drains over HTTP, and registration and heartbeats over the Consul API", async () => {
    const http = await agent.sees(/HTTP: (http:\S+)/);
    const consul = `${await agent.sees(/Consul API: (http:\S+)/)}v1/agent/`;

    const statuses = [
      await statusOf("PUT", `${consul}service/register`, { Name: "web", Check: { TTL: "1m" } }),
      await statusOf("PUT", `${consul}check/pass/service:web`),
      await statusOf("PUT", `${consul}service/maintenance/web?enable=true`),
      await statusOf("PUT", `${consul}service/deregister/web`),
      await statusOf("GET", `${http}v1/members`),
      await statusOf("GET", `${http}v1/keys`),
      await statusOf("GET", `${http}v1/logs`),
    ];

    expect(statuses).toEqual([200, 200, 200, 200, 200, 403, 403]);
    expect(await allowedChanges(http)).toEqual(["put /v1/drain 204", "delete /v1/drain 204"]);
  });

  it.skipIf(reference === undefined)(
    "allows drains through a serf ui sidecar for HashiCorp Serf",
    async () => {
      const theirs = await group.start(reference as Program, { node: "theirs", flags: [secrets] });
      const words = ["ui", `-rpc-addr=${theirs.rpc}`, `-rpc-auth=${FULL}`, tokenFlag, ...ADDRESSES];
      const ui = RunningProgram.serf(ours, words);
      theirs.companions.push(ui);

      const allowed = await allowedChanges(await ui.sees(/(http:\S+)ui\//));

      expect(allowed).toEqual(["put /v1/drain 204", "delete /v1/drain 204"]);
    },
  );

  it.skipIf(reference === undefined)(
    "cannot trigger catch-all query handlers on our agent, unlike on HashiCorp Serf",
    async () => {
      const flagsWith = (filter: string): string[] => [
        secrets,
        `-join=${agent.bind}`,
        `-event-handler=${filter}=cat`,
      ];
      const members = await Promise.all([
        group.start(ours, { node: "all", flags: flagsWith("*,query") }),
        group.start(ours, { node: "named", flags: flagsWith("query:serf.check") }),
        group.start(reference as Program, { node: "reference", flags: flagsWith("query") }),
      ]);
      await using program = await startSerf({
        name: "program",
        bind: "127.0.0.1:0",
        encryptKey: KEY,
        join: [agent.bind],
      });
      void (async () => {
        for await (const event of program.events())
          if (event.kind === "query") event.respond(event.payload);
      })();
      await using client = await connectRpc({ address: agent.rpc, authKey: SERVICES });
      await until("all have joined", async () => (await client.members()).length === 6);

      const responders = ["serf.check", "serf.instance", "serf.document"].map(async (name) => {
        const { stdout } = await serf(ours, "query", "-timeout=3s", name, "any text");
        return Array.from(
          stdout.matchAll(/Response from '(.*)': any text/g),
          ([, from]) => from,
        ).sort();
      });

      expect(await Promise.all(responders)).toEqual([
        ["named", "program", "reference"],
        ["program", "reference"],
        ["program", "reference"],
      ]);
      await Promise.all(members.map((each) => each.kill()));
    },
  );

  it("cannot redirect a check's secret header to another address through any API", async () => {
    const seen: string[] = [];
    const server = createServer(({ url, headers }, response) => {
      seen.push(`${url} ${headers.authorization}`);
      response.end();
    });
    onTestFinished(() => void server.close());
    await once(server.listen(0, "::1"), "listening");
    const moved = { name: "admin", address: "::1", port: (server.address() as AddressInfo).port };
    const check = { http: "/up", header: { Authorization: ["secret"] } };
    await using full = await connectRpc({ address: agent.rpc, authKey: FULL });
    await full.services.register([{ name: "admin", port: await freePort(), check }]);
    const ui = RunningProgram.serf(ours, [
      "ui",
      `-rpc-addr=${agent.rpc}`,
      `-rpc-auth=${FULL}`,
      tokenFlag,
      ...ADDRESSES,
    ]);
    agent.companions.push(ui);
    const urls = [
      await agent.sees(/Consul API: (http:\S+)/),
      await ui.sees(/Consul's API at (http:\S+)/),
    ].map((base) => `${base}v1/agent/service/register`);

    for (const url of urls) expect(await statusOf("PUT", url, moved)).toBe(400);
    const { stdout } = await serf(ours, "register", file("moved.json", { service: moved }));
    await statusOf("PUT", `${urls[0]}?replace-existing-checks`, {
      ...moved,
      check: { http: "/own" },
    });

    expect(stdout).toContain("this token may not send");
    await until("its own check has run", () => seen.length > 0);
    expect(new Set(seen)).toEqual(new Set(["/own undefined"]));
    await full.services.deregister("admin");
  });

  it("is unchanged by a reload, which reports that a restart is needed", async () => {
    file("token", "another-one");

    const { stdout } = await agent.command(ours, ["reload"]);

    expect(stdout).toContain("Not applied until a restart: services_token_file");
    expect(await statusOf("GET", `${await agent.sees(/HTTP: (http:\S+)/)}v1/members`)).toBe(200);
  });

  it.each([
    [{}, "requires an RPC token"],
    [{ rpc_auth: SERVICES }, "must differ from the RPC token"],
    [
      { rpc_auth: FULL, http_read_token: SERVICES, http_addr: "127.0.0.1:0" },
      "must differ from the RPC token and the read token",
    ],
  ])("is rejected at startup when combined with %j", async (settings, message) => {
    const path = file("faulty.json", { ...settings, services_token: SERVICES });
    const flags = [`-config-file=${path}`, "-bind=127.0.0.1:0", "-rpc-addr=127.0.0.1:0"];

    for (const command of ["validate", "agent"]) {
      const { exitCode, stdout } = await runCommand(ours, [command, ...flags]);

      expect({ exitCode, stdout }).toEqual({
        exitCode: 1,
        stdout: expect.stringContaining(message),
      });
    }
  });
});

describe("the three tokens", () => {
  async function start(settings: object): Promise<{ agent: AgentProcess; base: string }> {
    const config = file("three.json", {
      http_read_token: READ,
      services_token: SERVICES,
      ...settings,
    });
    const flags = [secrets, `-config-file=${config}`, ...ADDRESSES];
    const agent = await group.start(ours, { node: "own", flags, token: FULL });
    return { agent, base: await agent.sees(/HTTP: (http:\S+)/) };
  }
  const headersOf = (token: string): Record<string, string> => ({
    authorization: `Bearer ${Buffer.from(token).toString("latin1")}`,
    "content-type": "application/json",
  });

  it("the read and services tokens can see members, tags, events, check output and seed addresses", async () => {
    const seed = `127.0.0.1:${await freePort()}`;
    const { agent, base } = await start({
      tags: { rack: "r7" },
      retry_join: [`exec:echo ${seed}`],
      ready_timeout: "1h",
      services: [{ name: "job", check: { script: "echo disk full; exit 2" } }],
    });
    await agent.sees("Join failed");

    for (const token of [READ, SERVICES]) {
      const get = (path: string): Promise<Response> =>
        fetch(`${base}v1/${path}`, { headers: headersOf(token) });
      const events = await get("events?filter=user");
      await agent.command(ours, ["event", "-coalesce=false", "deploy", "v2.4.1"]);
      let text = "";
      for await (const chunk of events.body ?? []) {
        text += Buffer.from(chunk as Uint8Array).toString();
        if (text.includes("v2.4.1")) break;
      }
      for (const path of ["members", "services/job", "status"])
        text += await (await get(path)).text();

      expect(["v2.4.1", "r7", "disk full", seed].filter((each) => !text.includes(each))).toEqual(
        [],
      );
    }
  });

  it("the RPC token can access keys and trigger handlers over RPC and HTTP, and stop the agent", async () => {
    const handled = join(directory, "handled");
    const { agent, base } = await start({ event_handlers: [`user=cat >> ${handled}`] });
    const headers = headersOf(FULL);
    const newKey = Buffer.alloc(32, 8).toString("base64");

    await agent.command(ours, ["keys", `-install=${newKey}`]);
    await agent.command(ours, ["event", "-coalesce=false", "deploy", "by RPC"]);
    const body = JSON.stringify({ name: "deploy", payload: "by HTTP", coalesce: false });
    await fetch(`${base}v1/events`, { method: "POST", headers, body });

    expect((await agent.command(ours, ["keys", "-list"])).stdout).toContain(KEY);
    expect(await (await fetch(`${base}v1/keys`, { headers })).text()).toContain(newKey);
    await until("the handler has run", () =>
      readFileSync(handled, { encoding: "utf8", flag: "a+" }).includes("by RPC\nby HTTP"),
    );
    await agent.command(ours, ["leave"]);
    await agent.sees("shutdown complete");
  });
});
