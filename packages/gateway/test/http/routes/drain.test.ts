import { beforeEach, describe, expect, it } from "vitest";
import { apiOf, type OpenApiCheckedClient } from "../../support/openapi-checked-client.ts";
import { places, realAgent } from "../../support/real-agent.ts";
import { ScriptedAgent } from "../../support/scripted-agent.ts";

const TWO_HOURS_MS = 7_200_000;

describe.each(places)("a drain through the %s", (place) => {
  async function start() {
    const services = ["blue", "green"].map((id, at) => ({ name: "web", id, port: 80 + at }));
    const { agent, adapter } = await realAgent(place, { services });
    return { api: apiOf(adapter), drains: async () => (await agent.services.list()).drains };
  }

  it("starts and ends for the member, a service or an instance", async () => {
    const { api, drains } = await start();

    for (const target of [{}, { service: "web" }, { id: "green" }]) {
      const path = `/v1/drain?${new URLSearchParams(target).toString()}`;

      expect((await api.ask("PUT", path, { reason: "upgrade" })).status).toBe(204);
      const listed = await drains();
      expect(listed.map(({ service, id }) => ({ service, id }))).toEqual([target]);
      expect(listed).toMatchObject([{ reason: "upgrade", account: "HTTP API" }]);

      expect((await api.ask("DELETE", path)).status).toBe(204);
      expect(await drains()).toEqual([]);
    }
  });

  it("expires after ?for", async () => {
    const { api, drains } = await start();
    const beforeMs = Date.now();

    expect((await api.ask("PUT", "/v1/drain?id=blue&for=2h")).status).toBe(204);

    const [drain] = await drains();
    expect(drain?.untilMs).toBeGreaterThanOrEqual(beforeMs + TWO_HOURS_MS);
    expect(drain?.untilMs).toBeLessThanOrEqual(Date.now() + TWO_HOURS_MS);
  });

  it("is rejected for an unknown target or an invalid parameter", async () => {
    const { api, drains } = await start();

    for (const [method, query, body, status] of [
      ["PUT", "?service=wbe", {}, 404],
      ["DELETE", "?service=wbe", {}, 404],
      ["PUT", "?id=web", {}, 404],
      ["DELETE", "?id=web", {}, 404],
      ["PUT", "", { service: "" }, 400],
      ["PUT", "", { service: "web/2" }, 400],
      ["PUT", "?service=web", { service: "db" }, 400],
      ["PUT", "?service=web&id=blue", {}, 400],
      ["PUT", "?for=soon", {}, 400],
      ["PUT", "?for=0s", {}, 400],
    ] as const) {
      const response = await api.ask(method, `/v1/drain${query}`, body);
      expect([method, query, body, response.status]).toEqual([method, query, body, status]);
    }
    expect(await drains()).toEqual([]);
  });
});

describe("a drain on HashiCorp Serf's agent, which supports only tags", () => {
  let agent: ScriptedAgent;
  let api: OpenApiCheckedClient;
  beforeEach(() => {
    agent = new ScriptedAgent();
    api = apiOf(agent);
    const tags = { "service.web": "80:passing", "serf.drain": "a", "serf.drain.web": "b" };
    agent.stats = () => Promise.resolve({ tags });
  });

  it.each(["PUT", "DELETE"])(
    "returns 404 to %s for a service that the member lacks",
    async (method) => {
      const { status, text } = await api.ask(method, "/v1/drain?service=wbe");

      expect([status, text]).toEqual([404, expect.stringContaining("has no service")]);
      expect(agent.calls).toEqual([]);
    },
  );

  it.each([
    ["PUT", "", undefined, { set: { "serf.drain": "maintenance" }, deleted: [] }],
    ["PUT", "", { service: "web", reason: "x" }, { set: { "serf.drain.web": "x" }, deleted: [] }],
    ["PUT", "?service=WEB", { reason: "x" }, { set: { "serf.drain.web": "x" }, deleted: [] }],
    ["DELETE", "", undefined, { set: {}, deleted: ["serf.drain"] }],
    ["DELETE", "?service=web", undefined, { set: {}, deleted: ["serf.drain.web"] }],
    ["DELETE", "", { service: "web" }, { set: {}, deleted: ["serf.drain.web"] }],
  ])("is changed by %s /v1/drain%s %j", async (method, query, body, change) => {
    expect((await api.ask(method, `/v1/drain${query}`, body)).status).toBe(204);
    expect(agent.calls).toEqual([["updateTags", change]]);
  });

  it.each(["?id=web", "?for=2h"])("is rejected for /v1/drain%s", async (query) => {
    expect((await api.ask("PUT", `/v1/drain${query}`)).status).toBe(400);
    expect(agent.calls).toEqual([]);
  });
});
