import { beforeEach, describe, expect, it } from "vitest";
import { apiOf, type OpenApiCheckedClient } from "../../support/openapi-checked-client.ts";
import { member } from "../../support/members.ts";
import { places, realAgent } from "../../support/real-agent.ts";
import { ScriptedAgent } from "../../support/scripted-agent.ts";

const LONG_NAME = "ip-10-0-1-185.eu-west-1.compute.internal";
const IPV6 = [0xfd, ...Array<number>(14).fill(0), 1];

let agent: ScriptedAgent;
let api: OpenApiCheckedClient;

beforeEach(() => {
  agent = new ScriptedAgent();
  agent.list = [
    member("Drained", { "service.web": "80:passing", "serf.drain.web": "new disk" }),
    member("dead", { "service.web": "80:passing" }, { status: "failed" }),
    member(LONG_NAME, { "service.web": "8080:critical", role: "db", zone: "a" }),
    member("six", { "service.web": "80:passing", exporter: "81" }, { address: IPV6 }),
  ];
  api = apiOf(agent);
});

async function json<Value>(path: string): Promise<Value> {
  const { status, text } = await api.ask("GET", path);
  expect([path, status]).toEqual([path, 200]);
  return JSON.parse(text) as Value;
}

async function targets(query: string): Promise<readonly string[]> {
  const groups = await json<{ targets: string[] }[]>(`/v1/prometheus-targets${query}`);
  return groups.flatMap((group) => group.targets);
}

it.each(places)("the %s reports each instance's ID, check output and drain", async (place) => {
  const services = ["blue", "green"].map((id, at) => ({
    name: "web",
    id,
    port: 80 + at,
    check: { ttl: "1h", status: "passing" } as const,
  }));
  const { agent: own, adapter } = await realAgent(place, { services });
  api = apiOf(adapter);
  const dashboard =
    await json<Record<"catalogue" | "history", { cursor: string }>>("/v1/dashboard/changes");
  const cursors = { catalogue: dashboard.catalogue.cursor, history: dashboard.history.cursor };

  await own.services.heartbeat({ id: "blue", state: "critical", output: "disk full" });
  await own.services.drain({ id: "green", reason: "upgrade" });

  await expect
    .poll(() => json(`/v1/dashboard/changes?${new URLSearchParams(cursors).toString()}`))
    .toMatchObject({ catalogue: { isFirst: false, services: [["web", { usable: 0, total: 2 }]] } });
  const instances = [
    { id: "blue", address: "127.0.0.1:80", state: "critical", output: "disk full" },
    { id: "green", address: "127.0.0.1:81", state: "draining", reason: "upgrade" },
  ];
  await expect.poll(() => json("/v1/services/web")).toMatchObject({ instances });
  await expect.poll(() => json("/v1/dashboard/details/web")).toMatchObject({ instances });
});

describe("services that are announced in tags alone", () => {
  it("are listed with the state of each instance, without a query to the cluster", async () => {
    expect(await json("/v1/services")).toMatchObject({
      services: [
        { name: "db", usable: 1, total: 1, instances: [{ name: LONG_NAME, port: null }] },
        {
          name: "web",
          usable: 1,
          total: 4,
          instances: [
            { name: "Drained", state: "draining", reason: "new disk" },
            { name: "dead", state: "failed" },
            { name: LONG_NAME, state: "critical", address: "10.0.0.1:8080" },
            { name: "six", state: "passing", address: "[fd00:0:0:0:0:0:0:1]:80" },
          ],
        },
      ],
    });
    expect(agent.calls).toEqual([]);
  });

  it("include the output of failing checks, and share the queries among clients", async () => {
    const payload = Buffer.from("critical: HTTP 500 <b>");
    agent.answers = [{ kind: "response", from: LONG_NAME, payload }];
    const outputs = async (name: string): Promise<unknown[]> => {
      const { instances } = await json<{ instances: { output?: string }[] }>(
        `/v1/services/${name}`,
      );
      return instances.map(({ output }) => output);
    };

    const responses = await Promise.all([outputs("web"), outputs("WEB")]);

    const expected = [undefined, undefined, "HTTP 500 <b>", undefined];
    expect(responses).toEqual([expected, expected]);
    expect(agent.calls).toMatchObject([
      ["query", { name: "serf.check" }],
      ["query", { name: "serf.instance", nodes: ["Drained"] }],
      ["query", { name: "serf.instance", nodes: [LONG_NAME] }],
    ]);
  });

  it("can be filtered to usable instances, and report an unknown service name", async () => {
    expect(await json("/v1/services/web?usable=true")).toMatchObject({
      usable: 1,
      total: 4,
      instances: [{ name: "six" }],
    });
    expect((await api.ask("GET", "/v1/services/mail")).status).toBe(404);
    expect((await api.ask("GET", "/v1/services/web?usable=maybe")).status).toBe(400);
  });

  it("are targets for Prometheus in every state, as long as their member is alive", async () => {
    const groups = await json<{ labels: object }[]>("/v1/prometheus-targets?service=web");

    expect(groups.map(({ labels }) => labels)).toMatchObject([
      { __meta_serf_node: "Drained", __meta_serf_service_state: "draining" },
      { __meta_serf_service: "web", __meta_serf_service_state: "critical" },
      { __meta_serf_node: "six", __meta_serf_service_state: "passing" },
    ]);
    expect(await targets("?service=web&tag=zone=a")).toEqual(["10.0.0.1:8080"]);
    expect(await targets("?service=web&tag=zone=a&tag=zone=.*")).toEqual(["10.0.0.1:8080"]);
    expect(await targets("?service=web&port-tag=exporter")).toEqual(["[fd00:0:0:0:0:0:0:1]:81"]);
    expect(await targets("?service=db&port=9187")).toEqual(["10.0.0.1:9187"]);
    expect(await targets("?service=mail")).toEqual([]);
  });
});

describe("while the list is not complete", () => {
  const becomeUnready = (): void => {
    agent.link = { isReady: false, isAnswering: true, fault: "it has met no other member" };
    agent.list = [member("balancer")];
    agent.state = "unknown";
  };

  it.each([
    "/readyz",
    "/v1/prometheus-targets",
    "/v1/prometheus-targets?service=web",
    "/v1/services/web?usable=true",
  ])("%s reports why it is unavailable", async (path) => {
    becomeUnready();

    const { status, text } = await api.ask("GET", path);

    expect([status, text]).toEqual([503, expect.stringContaining("it has met no other member")]);
  });

  it("the previous targets are still served", async () => {
    const before = await targets("?service=web");

    agent.link = { isReady: false, isAnswering: true, fault: "it has met no other member" };
    agent.state = "remembered";

    expect([before.length, await targets("?service=web")]).toEqual([3, before]);
    expect(await json("/v1/services/web?usable=true")).toMatchObject({ usable: 1 });
  });

  it("an agent reports that it is ready only because of the timeout", async () => {
    agent.link = {
      isReady: true,
      isAnswering: true,
      fault: "",
      doubt: "seed.example.com does not answer",
    };

    expect(await json("/v1/status")).toMatchObject({ ready: true, doubt: agent.link.doubt });
    expect((await api.ask("GET", "/metrics")).text).toContain("\nserf_agent_in_doubt 1\n");
  });

  it("the status includes the reason and the missing members", async () => {
    becomeUnready();
    agent.missing = [{ name: LONG_NAME, address: "10.0.1.185:7946" }];

    expect(await json("/v1/status")).toMatchObject({
      name: "balancer",
      agent: { answers: true, fault: "", isInside: false },
      ready: false,
      reason: "it has met no other member",
      missing: [{ name: LONG_NAME, addr: "10.0.1.185:7946" }],
    });
    const { text } = await api.ask("GET", "/metrics");
    expect(text).toContain("\nserf_agent_up 1\n");
    expect(text).toContain("\nserf_agent_ready 0\n");
  });
});
