/**
 * Differential test: sends the same requests and commands to a Consul cluster and to our agents.
 * Every difference must be listed in `DIFFERENCES` and documented in docs/reference/consul-api.md.
 */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { waitTimeoutMs } from "@x/test-support";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { type ApiResponse, type ConsulApi, ConsulLab } from "@x/test-support/consul-api";
import { condaProgram } from "@x/test-support/conda-programs";
import { outputOf } from "@x/test-support/running-program";

const consul = condaProgram("consul") ?? "";
const [BALANCER, WEB] = ["balancer", "ip-10-0-1-185.eu-west-1.compute.internal"];
const soon = { timeout: waitTimeoutMs, interval: 100 };

/**
 * The allowed differences from Consul, keyed by their reason. Each pattern is matched against lines
 * of the form `REQUEST /FIELD/PATH: CONSUL_VALUE -> OUR_VALUE`.
 */
const DIFFERENCES: Readonly<Record<string, RegExp>> = {
  "there are no servers, and so no service consul": /\/(balancer )?consul(\/\S*)?: .* -> none$/,
  "there is no log of writes": /\/(Create|Modify)Index: (\d+|none) -> (none|\d+)$/,
  "there is no mesh": /\/(Service)?(Proxy|Connect)(\/\S*)?: .* -> none$/,
  "there are no network segments": /\/consul-network-segment: "" -> none$/,
  "a node's id is made from its name": /\/(Node)?ID: "[\da-f-]{36}" -> "[\da-f-]{36}"$/,
  "a node has one address, and so has an instance":
    /(\/(Service)?TaggedAddresses\/(lan|wan)_ipv4\S*): .* -> none$/,
  "empty metadata are never null": /\/Meta: null -> \{\}$/,
  "an instance without checks has one that passes": /\/\S* service:job(\/\S*)?: none -> /,
  "other members know the state of an instance, not its checks":
    /^other .*\/\S* (service:web-\w+(:\d)?|disk)\/\S+: /,
  "a drain has another default reason":
    /\/Notes: "Maintenance mode is enabled .*" -> "maintenance"$/,
  "a check says that it has no report": /\/Output: "" -> "no report yet"$/,
  "a local instance has a datacenter, as in later versions of Consul":
    /agent\/(service|health)\S* .*\/Datacenter: none -> "dc1"$/,
  "a request cannot wait by a hash": /\/ContentHash: .* -> none$/,
  "every read has an index": /catalog\/datacenters \/headers\/\S+: none -> /,
  "a member has its own tags, ports and versions":
    /agent\/(members|self) .*\/(Tags\/\S+|Port|Protocol\w+|Delegate\w+): /,
  "the settings of the agent are not Consul's":
    /agent\/self \/body\/(DebugConfig|Stats|Coord|Config\/(Revision|Version))\S*: /,
  "the answering agent is the leader":
    /status\/\w+ \/body(\/0)?: "127.0.0.1:\d+" -> "127.0.0.1:\d+"$/,
  "a mistake of the client is never status 500": / \/status: 500 -> 40[04]$/,
  "an unknown path is not 404": /GET nope \/status: 404 -> 400$/,
  "an error always has a text": /(nope|deregister\/) \/headers\/content-type: none -> "text/,
  "an error has no index": /(dc=dc2|Nod==a) \/headers\/x-consul-\S+: .* -> none$/,
};

const REGISTRATIONS = [
  {
    Name: "web",
    ID: "web-blue",
    Port: 8081,
    Tags: ["v1", "traefik.http.routers.web.rule=Host(`shop.example.com`)"],
    Meta: { version: "2.4.1" },
    Check: { TTL: "10m", Notes: "reported by the shop" },
  },
  {
    name: "web",
    id: "web-green",
    port: 8082,
    address: "172.17.0.5",
    tags: ["v2", "canary"],
    weights: { passing: 3, warning: 1 },
    checks: [
      { ttl: "10m", status: "passing" },
      { ttl: "10m", name: "Disk", checkid: "disk" },
    ],
  },
  { Name: "job" },
];

const READS = [
  "health/service/web",
  "health/service/WEB?passing",
  "health/service/web?passing=false&stale&dc=dc1",
  "health/service/web?tag=V2&tag=canary&consistent",
  "health/service/web?tag=v1&tag=v2",
  "health/service/web?node-meta=rack:r1&near=_agent",
  "health/service/web?node-meta=rack:r2",
  "health/service/job",
  "health/service/unknown",
  "health/checks/web",
  `health/node/${WEB}`,
  "health/node/unknown",
  "health/state/any",
  "catalog/services",
  "catalog/services?node-meta=rack:r2",
  "catalog/service/web",
  "catalog/service/web?tag=v1",
  "catalog/nodes",
  "catalog/nodes?node-meta=rack:r2",
  `catalog/node/${WEB}`,
  "catalog/node/unknown",
  "catalog/datacenters",
  "kv/fabio/config?recurse",
];

const OWN_READS = [
  "health/state/critical",
  "health/state/warning",
  "agent/self",
  "agent/members",
  "agent/services",
  "agent/service/web-green",
  "agent/checks",
  "status/leader",
  "status/peers",
];

const MISTAKES: readonly (readonly [string, string, unknown?])[] = [
  ["GET", "nope"],
  ["GET", "agent/service/unknown"],
  ["GET", "catalog/nodes?index=x"],
  ["GET", "catalog/nodes?wait=5"],
  ["GET", "catalog/nodes?dc=dc2"],
  ["GET", "health/service/web?passing=x"],
  ["GET", "agent/check/pass/disk"],
  ["PUT", "agent/maintenance"],
  ["PUT", "agent/maintenance?enable=x"],
  ["PUT", "agent/service/maintenance/unknown?enable=true"],
  ["PUT", "agent/service/deregister/unknown"],
  ["PUT", "agent/check/pass/unknown"],
  ["PUT", "agent/check/deregister/unknown"],
  ["PUT", "agent/check/register", { TTL: "1m" }],
  ["PUT", "agent/check/register", { Name: "a", TTL: "1m", ServiceID: "unknown" }],
  ["GET", "catalog/nodes?filter=Nod==a"],
  ["PUT", "agent/check/update/disk", { Status: "fine" }],
  ["PUT", "agent/service/register", {}],
  ["PUT", "agent/service/register", { Name: "a", Colour: "red" }],
  ["PUT", "agent/service/register", { Name: "a", Check: { Args: ["true"], Interval: "1s" } }],
];

/**
 * Returns a key that identifies an array item by its node and ID. Items cannot be compared by
 * position, because Consul does not guarantee their order.
 */
function nameOf(item: unknown): string | undefined {
  if (typeof item !== "object" || item === null) return undefined;
  const { Node, Name, CheckID, ServiceID, Service } = item as Record<string, unknown>;
  const node = (Node as { Node?: unknown } | undefined)?.Node ?? Node ?? Name;
  const id = CheckID ?? ServiceID ?? (Service as { ID?: unknown } | undefined)?.ID;
  return [node, id].filter((part) => typeof part === "string").join(" ");
}

/** Flattens a value into `[path, JSON]` pairs. Empty arrays and objects count as leaves. */
function flat(value: unknown, path = ""): [string, string][] {
  if (typeof value !== "object" || value === null || Object.keys(value).length === 0) {
    return [[path, JSON.stringify(value)]];
  }
  if (!Array.isArray(value)) {
    return Object.entries(value).flatMap(([key, each]) => flat(each, `${path}/${key}`));
  }
  // Sort the service's tags, because their order is unspecified.
  const items: unknown[] = path === "/body/web" ? value.toSorted() : value;
  return items.flatMap((item, index) => flat(item, `${path}/${nameOf(item) ?? index}`));
}

function fieldsOf({ status, headers, text, index }: ApiResponse): ReadonlyMap<string, string> {
  const names = ["content-type", "x-consul-knownleader", "x-consul-lastcontact"];
  const known = Object.fromEntries([...headers].filter(([name]) => names.includes(name)));
  const fields = flat({
    status,
    headers: { ...known, ...(index > 0 && { "x-consul-index": "above 0" }), date: "" },
    // Error messages are worded differently, so they are not compared.
    body: status === 200 && text !== "" ? (JSON.parse(text) as unknown) : "",
  });
  return new Map(fields);
}

function differencesOf(request: string, theirs: ApiResponse, ours: ApiResponse): readonly string[] {
  const [left, right] = [fieldsOf(theirs), fieldsOf(ours)];
  return [...new Set([...left.keys(), ...right.keys()])]
    .filter((path) => left.get(path) !== right.get(path))
    .map(
      (path) => `${request} ${path}: ${left.get(path) ?? "none"} -> ${right.get(path) ?? "none"}`,
    );
}

describe.skipIf(consul === "")("compared with Consul", () => {
  const lab = new ConsulLab();
  /**
   * API clients, as `[Consul, ours]` pairs. The `own` clients talk to the agents that host the
   * instances, and the `other` clients talk to another agent in each cluster.
   */
  const sides = { own: [] as ConsulApi[], other: [] as ConsulApi[] };
  const seenReasons = new Set<string>();

  beforeAll(async () => {
    const options = { meta: { rack: "r1" } };
    const [theirs, ours] = await Promise.all([
      lab.startConsul(consul, [BALANCER, WEB], options),
      lab.startOurs([BALANCER, WEB], options),
    ]);
    for (const [other, own] of [theirs, ours.map(({ api }) => api)]) {
      sides.other.push(other as ConsulApi);
      sides.own.push(own as ConsulApi);
    }
  });
  afterAll(() => lab.close());

  async function unlisted(side: "own" | "other", ...request: Parameters<ConsulApi["ask"]>) {
    const [theirs, ours] = await Promise.all(sides[side].map((api) => api.ask(...request)));
    const title = `${side} ${request[0]} ${request[1]}`;
    return differencesOf(title, theirs as ApiResponse, ours as ApiResponse).filter((line) => {
      const reason = Object.keys(DIFFERENCES).find((each) => DIFFERENCES[each]?.test(line));
      if (reason !== undefined) seenReasons.add(reason);
      return reason === undefined;
    });
  }

  async function expectSameReads(): Promise<void> {
    const all = async (): Promise<string[]> => {
      const lines: string[] = [];
      for (const path of [...READS, ...OWN_READS])
        lines.push(...(await unlisted("own", "GET", path)));
      for (const path of READS) lines.push(...(await unlisted("other", "GET", path)));
      return lines;
    };
    await expect.poll(all, soon).toEqual([]);
  }

  async function write(path: string, body?: unknown): Promise<void> {
    expect(await unlisted("own", "PUT", path, body)).toEqual([]);
  }

  it("returns the same responses after registrations", async () => {
    for (const service of REGISTRATIONS) await write("agent/service/register", service);

    await expectSameReads();
    expect(await sides.other[1]?.passing("job")).toEqual(["job"]);
  });

  it("returns the same responses after TTL heartbeats", async () => {
    await write("agent/check/pass/service:web-blue?note=all%20well");
    await write("agent/check/update/disk", { status: "warning", output: "91 % full" });

    await expectSameReads();
    expect(await sides.other[1]?.passing("web")).toEqual(["web-blue"]);
  });

  it("returns the same responses during and after maintenance", async () => {
    await write("agent/check/pass/disk");
    await write("agent/service/maintenance/web-blue?enable=true&reason=new%20version");
    await expectSameReads();
    await write("agent/maintenance?enable=true");
    await expectSameReads();
    await write("agent/maintenance?enable=false");
    await write("agent/service/maintenance/web-blue?enable=false");
    await write("agent/check/fail/service:web-blue");
    await expectSameReads();
  });

  it("rejects the same requests, and every listed difference has been observed", async () => {
    for (const request of MISTAKES) expect(await unlisted("own", ...request)).toEqual([]);

    expect(Object.keys(DIFFERENCES).filter((reason) => !seenReasons.has(reason))).toEqual([]);
  });

  /** Runs the Consul CLI against both implementations, and returns both outputs. */
  function commandOutputs(side: "own" | "other", line: string): Promise<string[]> {
    const [, command = "", rest = ""] = /^([a-z ]+?)((?: [-/].*)?)$/.exec(line) ?? [];
    const words = (api: ConsulApi): string[] =>
      `${command} -http-addr=${api.address}${rest}`.split(" ");
    return Promise.all(sides[side].map((api) => outputOf(consul, words(api))));
  }

  async function expectSameOutput(side: "own" | "other", line: string, expected: RegExp) {
    const normalise = (text: string): string =>
      text.replace(/^consul\s*\n/m, "").replaceAll(/\b[\da-f]{8}\b/g, "ID");
    const outputs = async (): Promise<string[]> =>
      (await commandOutputs(side, line)).map(normalise);
    const matching = expect.stringMatching(expected) as string;
    await expect.poll(outputs, soon).toEqual([matching, matching]);
    const [theirs, ours] = await outputs();
    expect(ours).toBe(theirs);
  }

  it("produces the same output in the Consul CLI", async () => {
    const file = join(lab.folder, "cache.json");
    const check = { ttl: "10m", status: "passing" };
    writeFileSync(file, JSON.stringify({ service: { name: "cache", port: 11_211, check } }));

    await expectSameOutput("own", "services register -name=db -port=5432 -tag=a", /Registered/);
    await expectSameOutput("own", `services register ${file}`, /Registered service: cache/);
    await expectSameOutput("other", "catalog services", /^cache\ndb\njob\nweb\n$/);
    await expectSameOutput("other", "catalog nodes", /balancer .*\nip-10-0-1-185/);
    await expectSameOutput("other", "catalog nodes -service=db", /DC\nip-10-0-1-185\S+ +ID/);
    await expectSameOutput("own", "maint -enable -service=db -reason=vacuum", /now enabled/);
    await expectSameOutput("own", "maint -enable -reason=disk", /now enabled/);
    expect((await commandOutputs("own", "info"))[1]).toContain("members = 2");
    const [, listed] = await commandOutputs("own", "maint");
    expect(listed).toMatch(/Node:\n {2}Name: +ip-10-0-1-185\S+\n {2}Reason: disk/);
    expect(listed).toMatch(/Service:\n {2}ID: +db\n {2}Reason: vacuum/);
    await expectSameOutput("own", "maint -disable", /now disabled/);
    await expectSameOutput("own", "services deregister -id=db", /Deregistered/);
    await expectSameOutput("other", "catalog services", /^cache\njob\nweb\n$/);
  });

  it("wakes consul watch", async () => {
    const watches = sides.other.map(({ address }) =>
      lab.run(consul, ["watch", `-http-addr=${address}`, "-type=service", "-service=cache", "cat"]),
    );
    await Promise.all(watches.map((watch) => watch.sees('"Port":11211')));

    await write("agent/check/fail/service:cache");

    await Promise.all(watches.map((watch) => watch.sees('"Status":"critical"')));
  });
});
