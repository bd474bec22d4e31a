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
import { acceptsConnections, freePort, until } from "@x/test-support";
import { expect, it, onTestFinished } from "vitest";
import { AgentGroup } from "@x/test-support/agent-process";
import { WebService } from "../../src/fake-web-service.ts";
import { ourProgram } from "@x/test-support/programs";
import { RunningProgram } from "@x/test-support/running-program";

const TOKEN = "s3cret-token";
const POLL_INTERVAL_MS = 50;
const DEREGISTER_AFTER_MS = 4_000;
/** The documented time for which a restarted agent holds lookups. */
const HOLD_MS = 1_500;
const RESTART_ATTEMPTS = 5;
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

/** Waits until a port accepts connections, and returns the last time at which it was closed. */
async function lastClosedMs(port: number): Promise<number> {
  let closedMs = performance.now();
  await until(`port ${port} is open`, async () => {
    const attemptMs = performance.now();
    const isOpen = await acceptsConnections(port);
    if (!isOpen) closedMs = attemptMs;
    return isOpen;
  });
  return closedMs;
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

  let untouched: WebService[] = [];
  /** The time at which each interface first omitted an untouched instance. */
  const losses = new Map<string, number>();
  const check = (name: string, ports: Awaited<ReturnType<Lookup>>): void => {
    if (!losses.has(name) && untouched.some(({ port }) => !ports.includes(port)))
      losses.set(name, performance.now());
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
  untouched = [local, remote];
  restarted.status = 503;
  await until("the application is critical", () => followedPorts().length === 2);
  for (const endMs = Date.now() + DEREGISTER_AFTER_MS; Date.now() < endMs; await delay(250))
    await register();
  restarted.status = 200;
  await allList(3);
  expect(peer.output).not.toContain("deregister_critical_service_after");
  expect([...losses.keys()], "application restart").toEqual([]);

  /** Returns false if the only losses came after the agent had missed the hold's deadline. */
  const restartAgent = async (signal: NodeJS.Signals): Promise<boolean> => {
    await agent.kill(signal);
    // The peer is slow: it responds only after the consumers have reached the restarted agent. On a
    // busy machine it responds earlier, so that the agent can still rejoin during the hold.
    peer.signal("SIGSTOP");
    agent = await group.launch(ours, options);
    // The hold starts only after the RPC port has opened.
    const startMs = await lastClosedMs(options.rpcPort);
    const resume = setTimeout(
      () => peer.signal("SIGCONT"),
      startMs + HOLD_MS / 3 - performance.now(),
    );
    await until("the agent is rejoining", async () => {
      const states = [await inside.state(), await sidecar.state(), followed.state];
      return states[0] === "complete" || states.every((state) => state === "remembered");
    });
    clearTimeout(resume);
    peer.signal("SIGCONT");
    await until("the agent has rejoined", async () => (await inside.state()) === "complete");
    await until("the follower has caught up", () => followed.state === "complete");
    const rejoinedMs = performance.now();
    // A change shows that no consumer still serves its list from before the restart.
    await application.services.register([{ name: "web", id: "marker", port: 1 }]);
    await allList(4);
    await application.services.deregister("marker");
    await allList(3);
    return losses.size === 0 || Math.min(rejoinedMs, ...losses.values()) < startMs + HOLD_MS;
  };

  await until("the catalogue is saved", () => existsSync(`${snapshot}.catalogue`));
  untouched = [local, remote, restarted];
  for (const signal of ["SIGTERM", "SIGKILL"] as const) {
    // An overloaded machine can miss the deadline, after which partial lists are correct. Only such
    // a restart is repeated, and the last one must lose nothing.
    for (let attempt = 1; !(await restartAgent(signal)) && attempt < RESTART_ATTEMPTS; attempt++)
      losses.clear();
    expect([...losses.keys()], `agent restart with ${signal}`).toEqual([]);
  }
});
