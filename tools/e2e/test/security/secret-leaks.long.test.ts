/**
 * Plants canary secrets in the settings, and checks that only a client with the full RPC token can
 * see any of them.
 */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { diagnose } from "@x/agent/doctor";
import { connectRpc } from "@x/agent/rpc-client";
import { freePort, waitTimeoutMs, until } from "@x/test-support";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { AgentGroup, runCommand } from "@x/test-support/agent-process";
import { ourProgram } from "@x/test-support/programs";
import { RunningProgram } from "@x/test-support/running-program";

/**
 * The prefix of every canary secret. It contains only letters, so that it is valid inside a base64
 * key or a metric name.
 */
const MARK = "planted";
const secret = (name: string): string => `${MARK}${name}`;
const [FULL, READ, SERVICES] = [secret("Full"), secret("Read"), secret("Services")];

const ours = ourProgram();
const directory = mkdtempSync(join(tmpdir(), "serf-secrets-"));
const group = new AgentGroup();

function configFlag(name: string, settings: object): string {
  writeFileSync(join(directory, name), JSON.stringify(settings));
  return `-config-file=${join(directory, name)}`;
}

/**
 * Returns settings that contain the canary secrets. All of their commands and health checks fail,
 * to provoke error messages that could leak a secret.
 */
async function plantedSettings(): Promise<object> {
  const port = await freePort();
  const url = `http://ops:${secret("Password")}@127.0.0.1:${port}/up?token=${secret("Query")}`;
  const request = {
    method: "POST",
    header: { Authorization: [secret("Header")] },
    body: secret("Body"),
  };
  return {
    encrypt_key: `${secret("Key").padEnd(43, "A")}=`,
    rpc_auth: FULL,
    http_read_token: READ,
    services_token: SERVICES,
    event_handlers: [`false ${secret("Handler")}`, `member-join=false ${secret("Filtered")}`],
    retry_join: [`exec:echo ${secret("Error")} >&2; false --token=${secret("Join")}`],
    ready_timeout: "1h",
    services: [
      { name: "web", port, token: secret("Token"), check: { http: url, ...request } },
      { name: "job", port, check: { script: `false ${secret("Script")}` } },
      { name: "mail", port, check: { args: ["false", secret("Argument")] } },
      `api:${port}:/up?token=${secret("Path")}`,
    ],
  };
}

/** Returns a response's headers and body. For an event stream, it reads only the first chunk. */
async function responseText(url: string, token?: string): Promise<string> {
  const headers = token === undefined ? {} : { authorization: `Bearer ${token}` };
  const response = await fetch(url, { headers });
  const head = `${url}: ${response.status} ${[...response.headers].join(" ")}`;
  if (response.headers.get("content-type") !== "text/event-stream") {
    return `${head}\n${await response.text()}`;
  }
  const reader = response.body?.getReader();
  const first = await reader?.read();
  await reader?.cancel();
  return `${head}\n${Buffer.from(first?.value ?? []).toString()}`;
}

/** Lists every GET URL in the OpenAPI document, expanded for the member and each service. */
async function urlsOf(base: string): Promise<string[]> {
  const { paths } = (await (await fetch(`${base}openapi.json`)).json()) as { paths: object };
  const described = Object.entries(paths).flatMap(([path, methods]) =>
    "get" in methods
      ? ["own", "web", "job", "mail", "api"].map((name) => path.replace(/\{\w+\}/, name))
      : [],
  );
  const more = ["/ui/", "/v1/services/web?usable=true", "/v1/prometheus-targets?service=web"];
  return [...new Set([...described, ...more])].map((path) => `${base}${path.slice(1)}`);
}

/** The Consul API endpoints that expose the agent or its health checks. */
const CONSUL_PATHS = [
  "agent/self",
  "agent/members",
  "agent/services",
  "agent/checks",
  "health/state/any",
];

describe("a secret in a setting", () => {
  let rpcFlags: string[];
  let rpcAddress: string;
  let ui: RunningProgram | undefined;
  const bases = { agent: "", ui: "" };
  const consulBases = { agent: "", ui: "" };

  beforeAll(async () => {
    const addresses = ["-http-addr=127.0.0.1:0", "-consul-addr=127.0.0.1:0"];
    const flags = [configFlag("a.json", await plantedSettings()), ...addresses];
    const agent = await group.start(ours, { node: "own", flags });
    rpcFlags = [`-rpc-addr=${agent.rpc}`, `-rpc-auth=${FULL}`];
    rpcAddress = agent.rpc;
    const tokenFile = join(directory, "services-token");
    writeFileSync(tokenFile, `${SERVICES}\n`);
    const uiFlags = [...addresses, `-http-read-token=${READ}`, `-services-token-file=${tokenFile}`];
    await agent.sees("Join failed");
    ui = RunningProgram.serf(ours, ["ui", ...rpcFlags, ...uiFlags]);
    bases.agent = await agent.sees(/HTTP: (http:\S+)/);
    bases.ui = await ui.sees(/(http:\S+)ui\//);
    consulBases.agent = await agent.sees(/Consul API: (http:\S+)/);
    consulBases.ui = await ui.sees(/Consul's API at (http:\S+)/);
    await until("a handler has run", async () =>
      (await responseText(`${bases.agent}metrics`, FULL)).includes(secret("Handler")),
    );
  }, 2 * waitTimeoutMs);

  afterAll(async () => {
    await ui?.kill();
    await group.close();
    rmSync(directory, { recursive: true, force: true });
  });

  it.each(["agent", "ui"] as const)(
    "appears in no HTTP response of the %s without the full token",
    async (place) => {
      const urls = await urlsOf(bases[place]);
      urls.push(...CONSUL_PATHS.map((path) => `${consulBases[place]}v1/${path}`));

      const texts = await Promise.all(
        urls.flatMap((url) => [
          responseText(url),
          responseText(url, READ),
          responseText(url, SERVICES),
        ]),
      );

      expect(texts.filter((text) => text.includes(MARK))).toEqual([]);
      expect(texts.join()).toContain('"CheckID":"service:mail"');
      expect(texts.join()).toContain('"member-join:": "(hidden)"');
      expect(texts.join()).toContain("has not found another member yet (exec:(hidden)");
    },
  );

  it("appears in no RPC response for the services token", async () => {
    await using client = await connectRpc({ address: rpcAddress, authKey: SERVICES });
    const calls = [
      () => client.members(),
      () => client.stats(),
      () => client.readiness(),
      () => client.services.list(),
      () => runCommand(ours, ["services", `-rpc-addr=${rpcAddress}`, `-rpc-auth=${SERVICES}`]),
      () => client.listKeys(),
      () => client.config(),
      () => client.reload(),
      () => diagnose(client),
      () => client.monitor("TRACE")[Symbol.asyncIterator]().next(),
    ];

    const texts: string[] = [];
    for (const call of calls) texts.push(await call().then(JSON.stringify, String));

    expect(texts.filter((text) => text.includes(MARK))).toEqual([]);
    expect(texts.join()).toContain('"member-join:":"(hidden)"');
    expect(texts.join()).toContain("has not found another member yet (exec:(hidden)");
    expect(texts.filter((text) => text.includes("does not allow"))).toHaveLength(5);
  });

  it("remains visible to the full token in diagnostic endpoints", async () => {
    const paths = ["v1/agent", "v1/status", "v1/doctor"];

    const texts = await Promise.all(paths.map((path) => responseText(bases.agent + path, FULL)));

    expect(texts).toEqual(
      ["Filtered", "Join", "Error"].map((name) => expect.stringContaining(secret(name))),
    );
  });

  it("is printed by serf config only as part of a command", async () => {
    const { stdout } = await runCommand(ours, ["config", ...rpcFlags]);

    expect(stdout.match(new RegExp(`${MARK}\\w+`, "g"))?.toSorted()).toEqual(
      ["Argument", "Error", "Filtered", "Handler", "Join", "Script"].map(secret),
    );
  });

  it("is not printed by serf validate if the setting is invalid", async () => {
    const invalid = {
      encrypt_key: [secret("Key")],
      rpc_auth: 4_815_162_342,
      http_read_token: { token: READ },
      services_token: [SERVICES],
      services: [
        { name: "web", port: 80, check: { http: `htp://ops:${secret("Password")}@db/up` } },
        { name: "job", port: 80, check: { http: `ops:${secret("Password")}@db/up` } },
        { name: "shop", port: 80, check: { http: "/up", header: secret("Header") } },
        { name: "mail", port: 80, check: { args: secret("Argument") } },
        { port: 80, check: { http: `/up?token=${secret("Query")}` } },
        `api:none:/up?token=${secret("Path")}`,
      ],
    };

    const { stdout } = await runCommand(ours, ["validate", configFlag("faulty.json", invalid)]);

    expect(stdout).not.toMatch(new RegExp(`${MARK}|4815162342`));
    expect(stdout.match(/expected type 'string'|Invalid service/g)).toHaveLength(10);
  });
});
