/**
 * Replays the requests of Consul clients that the tests cannot install. The requests and the
 * expected fields come from each client's source code as of August 2026.
 */
import { waitTimeoutMs } from "@x/test-support";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { type ConsulApi, ConsulLab, idsIn, type OurMember } from "@x/test-support/consul-api";
import { WebService } from "../../src/fake-web-service.ts";

const HOST = "ip-10-0-1-185.eu-west-1.compute.internal";
const soon = { timeout: waitTimeoutMs, interval: 50 };
const lab = new ConsulLab();
let [reader, writer] = [] as unknown as [ConsulApi, ConsulApi];
let web: WebService;

beforeAll(async () => {
  const [first, second] = (await lab.startOurs(["reader", HOST])) as [OurMember, OurMember];
  [reader, writer, web] = [first.api, second.api, await WebService.start("web")];
});
afterAll(async () => {
  web.close();
  await lab.close();
});

async function json(api: ConsulApi, path: string): Promise<unknown> {
  const { status, text } = await api.get(path);
  expect([path, status]).toEqual([path, 200]);
  return JSON.parse(text);
}

describe("Fabio (registry/consul)", () => {
  it("registers itself with two checks, and sends a heartbeat to the TTL check", async () => {
    const id = "fabio-balancer-9998";
    await reader.put("agent/service/register", {
      ID: id,
      Name: "fabio",
      Port: 9998,
      Address: "127.0.0.1",
      Check: null,
      Checks: [
        { CheckID: `${id}-ttl`, TTL: "15s", DeregisterCriticalServiceAfter: "1m0s" },
        { Interval: "1s", Timeout: "3s", HTTP: `http://127.0.0.1:${web.port}/health` },
      ],
    });
    await reader.put(`agent/check/update/${id}-ttl`, { Status: "passing", Output: "" });

    expect(await json(reader, "agent/self")).toMatchObject({ Config: { Datacenter: "dc1" } });
    expect(await json(reader, "agent/services")).toHaveProperty([id, "Datacenter"], "dc1");
    await expect.poll(() => writer.passing("fabio"), soon).toEqual([id]);
    await reader.put(`agent/service/deregister/${id}`);
    await expect.poll(() => json(reader, "catalog/services"), soon).toEqual({});
  });

  it("finds routes in service tags, and blocks on the empty key/value store", async () => {
    const tags = ["urlprefix-/shop strip=/shop"];
    const { index } = await reader.get("health/state/any?consistent=");
    const changed = reader.get(`health/state/any?consistent=&index=${index}`);
    await writer.put("agent/service/register", { Name: "shop", Port: 8080, Tags: tags });

    expect(JSON.parse((await changed).text)).toContainEqual(
      expect.objectContaining({
        Node: HOST,
        ServiceID: "shop",
        ServiceTags: tags,
        Status: "passing",
      }),
    );
    expect(await json(reader, "catalog/service/shop?consistent=")).toMatchObject([
      {
        Node: HOST,
        Address: "127.0.0.1",
        ServiceAddress: "",
        ServicePort: 8080,
        ServiceTags: tags,
      },
    ]);
    const store = await reader.get("kv/fabio/config?consistent=&recurse=");
    const startMs = performance.now();
    const again = await reader.get(`kv/fabio/config?recurse=&index=${store.index}&wait=200ms`);
    expect(performance.now() - startMs).toBeGreaterThan(150);
    expect([store.status, again.status, again.index]).toEqual([404, 404, store.index]);
  });
});

describe("consul-template (dependency)", () => {
  const usual = "stale=&wait=60000ms";

  it("gets the data for the template functions service, services, node, nodes and datacenters", async () => {
    for (const api of [writer, reader]) {
      const id = api === reader ? "near" : "far";
      await api.put("agent/service/register", { Name: "cache", ID: id, Port: 1, Tags: ["v2"] });
    }
    await expect.poll(() => reader.passing("cache"), soon).toEqual(["far", "near"]);

    const path = `health/service/cache?near=_agent&passing=1&tag=v2&${usual}`;
    expect(await json(reader, path)).toMatchObject([
      { Node: { Node: "reader", Meta: {} }, Service: { ID: "near", Weights: { Passing: 1 } } },
      { Node: { Node: HOST }, Service: { ID: "far", Tags: ["v2"] } },
    ]);
    expect(await json(reader, `catalog/services?${usual}`)).toMatchObject({ cache: ["v2"] });
    expect(await json(reader, "agent/self")).toMatchObject({ Config: { NodeName: "reader" } });
    expect(await json(reader, `catalog/node/reader?${usual}`)).toMatchObject({
      Services: { near: { Service: "cache" } },
    });
    expect(await json(reader, `catalog/nodes?${usual}`)).toHaveLength(2);
    expect(await json(reader, "catalog/datacenters")).toEqual(["dc1"]);
  });
});

describe("Spring Cloud (ConsulClient)", () => {
  const service = (check: object): object => ({
    ID: "orders-8080",
    Name: "orders",
    Tags: [],
    Address: "localhost",
    Meta: { secure: "false" },
    Port: 8080,
    EnableTagOverride: null,
    Check: { Args: null, DockerContainerID: null, GRPC: null, TLSSkipVerify: null, ...check },
    Checks: null,
  });

  it("registers with an HTTP check, and finds the instance", async () => {
    const url = `http://localhost:${web.port}/actuator/health`;
    await writer.put("agent/service/register", service({ HTTP: url, Header: {}, Interval: "10s" }));

    await expect.poll(() => reader.passing("orders"), soon).toEqual(["orders-8080"]);
    expect(await json(reader, "health/service/orders?passing=false")).toMatchObject([
      { Service: { Address: "localhost", Port: 8080, Meta: { secure: "false" } } },
    ]);
    expect(await json(reader, "status/leader")).toMatch(/^127\.0\.0\.1:\d+$/);
    expect((await reader.get("kv/config%2Fapplication%2F?recurse")).status).toBe(404);
  });

  it("sends heartbeats, enters maintenance, and gets a 404 after deregistration", async () => {
    await writer.put("agent/service/register", service({ TTL: "30s" }));
    await writer.put("agent/check/pass/service%3Aorders-8080");
    await writer.put("agent/service/maintenance/orders-8080?enable=true");

    expect(await json(writer, "health/checks/orders")).toContainEqual(
      expect.objectContaining({ ServiceID: "orders-8080", Name: "Service Maintenance Mode" }),
    );
    expect(idsIn(await writer.get("health/service/orders?passing=true"))).toEqual([]);
    await writer.put("agent/service/deregister/orders-8080");
    expect((await writer.ask("PUT", "agent/check/pass/service%3Aorders-8080")).status).toBe(404);
  });
});
