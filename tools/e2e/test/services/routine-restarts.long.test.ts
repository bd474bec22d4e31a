/** Watches every discovery interface while an application and the reading agent restart. */
import { Resolver } from "node:dns/promises";
import { once } from "node:events";
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { connectRpc } from "@x/agent/rpc-client";
import { followServices } from "@x/agent/services";
import { freePort, until } from "@x/test-support";
import { expect, it, onTestFinished } from "vitest";
import { AgentGroup } from "../../src/agent-process.ts";
import { WebService } from "../../src/fake-web-service.ts";
import { ourProgram } from "../../src/programs.ts";
import { RunningProgram } from "../../src/running-program.ts";

const TOKEN = "s3cret-token";
const POLL_INTERVAL_MS = 50;
const DEREGISTER_AFTER_MS = 4_000;
const ours = ourProgram();

/** Returns the ports of the healthy instances of `web`. Rejects if the interface is unavailable. */
type Lookup = () => Promise<readonly (number | undefined)[]>;
type ConsulEntry = { Service: { Port: number }; Checks: { Status: string }[] };
type TargetGroup = { targets: string[] };

async function get<Body>(address: string, path: string) {
  const headers = { authorization: `Bearer ${TOKEN}` };
  const response = await fetch(`http://${address}/v1/${path}`, { headers });
  const text = await response.text();
  if (response.status === 503) throw new Error(text);
  return { body: JSON.parse(text) as Body, index: response.headers.get("x-consul-index") };
}

async function gateway(label: string) {
  const address = async () => `127.0.0.1:${await freePort()}`;
  const [http, dns, consul] = [await address(), await address(), await address()];
  let index: string | null = "0";
  const health = async (query: string) => {
    const response = await get<ConsulEntry[]>(consul, `health/service/web?passing${query}`);
    ({ index } = response);
    return response.body
      .filter(({ Checks }) => Checks.every(({ Status }) => Status === "passing"))
      .map(({ Service }) => Service.Port);
  };
  const lookups: Record<string, Lookup> = {
    async [`${label} DNS`]() {
      const resolver = new Resolver({ timeout: 2_000, tries: 1 });
      resolver.setServers([dns]);
      const records = await resolver.resolveSrv("web.service.serf").catch((error: Error) => {
        if (/ENOTFOUND|ENODATA/.test(error.message)) return [];
        throw error;
      });
      return records.map(({ port }) => port);
    },
    async [`${label} HTTP`]() {
      const { body } = await get<{ instances?: { port: number }[] }>(
        http,
        "services/web?usable=true",
      );
      return body.instances?.map(({ port }) => port) ?? [];
    },
    async [`${label} Prometheus`]() {
      const { body } = await get<TargetGroup[]>(http, "prometheus-targets?service=web");
      return body.flatMap(({ targets }) => targets.map((each) => Number(each.split(":")[1])));
    },
    [`${label} Consul API`]: () => health(""),
    [`${label} blocking query`]: () => health(`&wait=300ms&index=${index}`),
  };
  return {
    lookups,
    httpFlags: [`-http-addr=${http}`, `-consul-addr=${consul}`],
    dnsFlag: `-dns-addr=${dns}`,
    state: () =>
      get<{ list: { state: string } }>(http, "status").then(
        ({ body }) => body.list.state,
        () => "unreachable",
      ),
  };
}

/**
 * Starts a TCP proxy that keeps its clients waiting while the agent is down. They then reconnect at
 * the worst moment, before the agent has rejoined, whatever their backoff.
 */
async function proxyTo(port: number): Promise<string> {
  const forward = (client: Socket): void => {
    const agent = connect(port, "127.0.0.1", () => {
      agent.pipe(client).pipe(agent);
      client.once("close", () => agent.destroy());
    });
    agent.on("error", ({ code }: NodeJS.ErrnoException) => {
      if (code === "ECONNREFUSED" && server.listening)
        setTimeout(forward, POLL_INTERVAL_MS, client);
      else client.destroy();
    });
  };
  const server = createServer((client) => forward(client.on("error", () => client.destroy())));
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close());
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

/** Repeats every lookup until the test ends, and passes on each result. */
function watch(
  lookups: Record<string, Lookup>,
  onResult: (name: string, ports: Awaited<ReturnType<Lookup>>) => void,
) {
  const latest = new Map<string, number>();
  const end = new AbortController();
  onTestFinished(() => end.abort());
  const repeat = async (name: string, lookup: Lookup): Promise<void> => {
    for (; !end.signal.aborted; await delay(POLL_INTERVAL_MS)) {
      // After an error, a client keeps the list that it has.
      const ports = await lookup().catch(() => undefined);
      if (ports === undefined) continue;
      latest.set(name, ports.length);
      onResult(name, ports);
    }
  };
  for (const [name, lookup] of Object.entries(lookups)) void repeat(name, lookup);
  return async function allList(count: number): Promise<void> {
    latest.clear();
    for (const name of Object.keys(lookups))
      await until(`${name} lists ${count} instances`, () => latest.get(name) === count);
  };
}

it("keeps untouched, healthy instances in every interface throughout restarts", async () => {
  const directory = mkdtempSync(join(tmpdir(), "routine-restarts-"));
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
  const file = (name: string, text: string): string => {
    writeFileSync(join(directory, name), text);
    return join(directory, name);
  };
  const group = new AgentGroup();
  onTestFinished(() => group.close());
  const [local, remote, restarted] = [
    await WebService.start("local"),
    await WebService.start("remote"),
    await WebService.start("restarted"),
  ];
  onTestFinished(() => [local, remote, restarted].forEach((each) => each.close()));
  const instance = ({ port }: WebService, check: object = {}) => ({
    name: "web",
    id: `web-${port}`,
    port,
    check: { http: "/", timeout: "10s", ...check },
  });
  const secrets = { rpc_auth: TOKEN, encrypt_key: Buffer.alloc(32, 7).toString("base64") };
  const hosting = (web: WebService): string =>
    `-config-file=${file(`${web.port}.json`, JSON.stringify({ ...secrets, services: [instance(web)] }))}`;

  const peer = await group.start(ours, {
    node: "ip-10-0-1-185.eu-west-1.compute.internal",
    flags: [hosting(remote)],
  });
  await using application = await connectRpc({ address: peer.rpc, authKey: TOKEN });
  const timeout = { deregister_critical_service_after: `${DEREGISTER_AFTER_MS}ms` };
  const register = () =>
    application.services.register([instance(restarted, { ...timeout, interval: "200ms" })]);
  await register();
  const [inside, sidecar] = [await gateway("agent"), await gateway("sidecar")];
  const snapshot = join(directory, "snapshot");
  const rejoin = [`-snapshot=${snapshot}`, `-retry-join=${peer.bind}`];
  const options = {
    node: "lb",
    bindPort: await freePort(),
    rpcPort: await freePort(),
    flags: [hosting(local), ...inside.httpFlags, inside.dnsFlag, ...rejoin],
  };
  let agent = await group.start(ours, options);
  const address = await proxyTo(options.rpcPort);
  const rendered = join(directory, "rendered");
  const template = file("template", "{% for s in services.web %}{{ s.port }} {% endfor %}");
  for (const args of [
    ["ui", ...sidecar.httpFlags],
    ["dns", sidecar.dnsFlag],
    ["render", `-template=${template}:${rendered}`],
  ])
    peer.companions.push(
      RunningProgram.serf(ours, [...args, `-rpc-addr=${address}`, `-rpc-auth=${TOKEN}`]),
    );
  await using client = await connectRpc({ address, authKey: TOKEN });
  await using followed = await followServices(client);
  const followedPorts = () => followed.service("web")?.serving.map(({ port }) => port) ?? [];

  let phase = "";
  let untouched: WebService[] = [];
  const losses = new Set<string>();
  const check = (name: string, ports: Awaited<ReturnType<Lookup>>): void => {
    if (untouched.some(({ port }) => !ports.includes(port))) losses.add(`${name} (${phase})`);
  };
  followed.subscribe(() => check("subscriber", followedPorts()));
  const allList = watch(
    {
      ...inside.lookups,
      ...sidecar.lookups,
      followServices: async () => followedPorts(),
      template: async () => readFileSync(rendered, "utf8").trim().split(" ").map(Number),
    },
    check,
  );
  await allList(3);

  // The application crash-loops for longer than its timeout, and registers once at each start.
  [phase, untouched] = ["application", [local, remote]];
  restarted.status = 503;
  await until("the application is critical", () => followedPorts().length === 2);
  for (const endMs = Date.now() + DEREGISTER_AFTER_MS; Date.now() < endMs; await delay(250))
    await register();
  restarted.status = 200;
  await allList(3);
  expect(peer.output).not.toContain("deregister_critical_service_after");

  await until("the catalogue is saved", () => existsSync(`${snapshot}.catalogue`));
  for (const signal of ["SIGTERM", "SIGKILL"] as const) {
    [phase, untouched] = [signal, [local, remote, restarted]];
    await agent.kill(signal);
    // The peer is slow: it responds only after the consumers have reached the restarted agent.
    peer.signal("SIGSTOP");
    agent = await group.launch(ours, options);
    await until("the agent is rejoining", async () => {
      if (followed.state !== "remembered") return false;
      return (
        (await Promise.all([inside.state(), sidecar.state()])).join() === "remembered,remembered"
      );
    });
    peer.signal("SIGCONT");
    await until("the agent has rejoined", () => followed.state === "complete");
    await allList(3);
  }

  expect([...losses]).toEqual([]);
});
