/** Runs unmodified Consul clients against a cluster of our agents. */
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { get } from "node:http";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { freePort, waitTimeoutMs } from "@x/test-support";
import Consul from "consul";
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { ConsulLab, type OurMember, type ServiceEntry } from "@x/test-support/consul-api";
import { condaProgram, quietTraefik } from "@x/test-support/conda-programs";
import { ourProgram } from "@x/test-support/programs";
import { WebService } from "../../src/fake-web-service.ts";

const NODES = ["balancer", "ip-10-0-1-185.eu-west-1.compute.internal", "Web-2.Example.COM"];
const soon = { timeout: waitTimeoutMs, interval: 50 };
const [traefik, prometheus] = [condaProgram("traefik") ?? "", condaProgram("prometheus") ?? ""];

const lab = new ConsulLab();
let [balancer, first, second] = [] as unknown as [OurMember, OurMember, OurMember];

beforeAll(async () => {
  const options = { meta: { rack: "r1" }, flags: ["-profile=local", "-consul-datacenter=paris"] };
  [balancer, first, second] = (await lab.startOurs(NODES, options)) as [
    OurMember,
    OurMember,
    OurMember,
  ];
});
afterAll(() => lab.close());

describe("the npm package consul", () => {
  const clientOf = ({ api }: OurMember): Consul =>
    new Consul({ host: "127.0.0.1", port: Number(api.address.split(":")[1]) });

  it("registers a service, sends heartbeats, and sees the service fail when its TTL expires", async () => {
    const [program, reader] = [clientOf(first), clientOf(balancer)];
    const seen: string[] = [];
    const method = reader.health.service.bind(reader.health);
    const watch = reader.watch({ method, options: { service: "worker" } });
    watch.on("change", (entries: ServiceEntry[]) => {
      const state = entries.map(({ Checks }) => Checks.at(-1)?.Status).join() || "absent";
      if (state !== seen.at(-1)) seen.push(state);
    });
    watch.on("error", (error: Error) => seen.push(error.message));
    onTestFinished(() => watch.end());
    await expect.poll(() => seen, soon).toEqual(["absent"]);

    const check = { name: "alive", ttl: "2s" };
    const service = { name: "worker", id: "worker-1", tags: ["eu"], meta: { v: "1" }, check };
    await program.agent.service.register(service as never);
    const report = async (): Promise<string | undefined> => {
      await program.agent.check.pass({ id: "service:worker-1", note: "busy" });
      return seen.at(-1);
    };
    await expect.poll(report, soon).toBe("passing");
    expect(await program.agent.service.list()).toMatchObject({ "worker-1": { Tags: ["eu"] } });
    expect(await reader.catalog.service.list()).toEqual({ worker: ["eu"] });

    await expect.poll(() => seen.at(-1), soon).toBe("critical");
    await program.agent.service.deregister("worker-1");
    await expect.poll(() => seen.slice(-3), soon).toEqual(["passing", "critical", "absent"]);
  });
});

describe.skipIf(prometheus === "")("Prometheus", () => {
  it("discovers instances by tag, labels them, and tracks changes", async () => {
    const service = { Name: "exporter", Tags: ["metrics", "v2"], Meta: { team: "shop" } };
    const check = { TTL: "10m", Status: "passing" };
    const ports = [await freePort(), await freePort(), await freePort()];
    const register = ({ api }: OurMember, more: object): Promise<void> =>
      api.put("agent/service/register", { ...service, Check: check, ...more });
    await register(first, { ID: "a", Port: ports[0] });
    await register(first, { ID: "untagged", Port: ports[1], Tags: [] });
    const discovery = {
      server: balancer.api.address,
      tags: ["metrics"],
      refresh_interval: "200ms",
    };
    const config = { scrape_configs: [{ job_name: "all", consul_sd_configs: [discovery] }] };
    writeFileSync(join(lab.folder, "prometheus.yml"), JSON.stringify(config));
    const address = `127.0.0.1:${await freePort()}`;
    const server = lab.run(prometheus, [
      `--config.file=${join(lab.folder, "prometheus.yml")}`,
      `--storage.tsdb.path=${join(lab.folder, "prometheus")}`,
      `--web.listen-address=${address}`,
    ]);
    await server.sees("Server is ready");
    const targets = async (): Promise<Record<string, string>[]> => {
      const { data } = (await (await fetch(`http://${address}/api/v1/targets`)).json()) as {
        data: { activeTargets: { discoveredLabels: Record<string, string> }[] };
      };
      return data.activeTargets.map(({ discoveredLabels }) => discoveredLabels);
    };

    await expect.poll(targets, soon).toMatchObject([
      {
        __address__: `127.0.0.1:${ports[0]}`,
        __meta_consul_address: "127.0.0.1",
        __meta_consul_dc: "paris",
        __meta_consul_health: "passing",
        __meta_consul_metadata_rack: "r1",
        __meta_consul_node: NODES[1],
        __meta_consul_service: "exporter",
        __meta_consul_service_id: "a",
        __meta_consul_service_metadata_team: "shop",
        __meta_consul_service_port: String(ports[0]),
        __meta_consul_tagged_address_lan: "127.0.0.1",
        __meta_consul_tags: ",metrics,v2,",
      },
    ]);
    await first.api.put("agent/check/fail/service:a");
    await register(second, { ID: "b", Address: "::1", Port: ports[2] });
    const health = async (): Promise<string[]> =>
      (await targets())
        .map((each) => `${each["__address__"]} ${each["__meta_consul_health"]}`)
        .sort();
    await expect
      .poll(health, soon)
      .toEqual([`127.0.0.1:${ports[0]} critical`, `[::1]:${ports[2]} passing`]);
    expect(server.output).not.toContain("level=error");
    await server.kill();
  });
});

describe.skipIf(traefik === "")("Traefik", () => {
  async function startTraefik(setting: string): Promise<number> {
    const port = await freePort();
    lab.run(traefik, [
      ...quietTraefik,
      `--entryPoints.web.address=127.0.0.1:${port}`,
      "--providers.providersThrottleDuration=50ms",
      `--providers.consulCatalog.endpoint.address=${balancer.api.address}`,
      "--providers.consulCatalog.exposedByDefault=false",
      `--providers.consulCatalog.${setting}`,
    ]);
    return port;
  }

  /** Sends six requests and returns the distinct response bodies, sorted. */
  async function responsesAt(port: number): Promise<string> {
    const bodies = new Set<string>();
    for (let count = 0; count < 6; count += 1) {
      const request = get({ host: "127.0.0.1", port, headers: { host: "shop.example.com" } });
      const [response] = (await once(request, "response")) as [NodeJS.ReadableStream];
      bodies.add(await text(response));
    }
    return [...bodies].sort().join(" ");
  }

  it("follows the new port of an instance whose check stays the same", async () => {
    const port = await startTraefik("watch=true");

    for (const name of ["old", "new"]) {
      const server = await WebService.start(name);
      onTestFinished(() => server.close());
      await balancer.api.put("agent/service/register", {
        Name: "ttl-shop",
        Port: server.port,
        Tags: ["traefik.enable=true", "traefik.http.routers.ttl.rule=Host(`shop.example.com`)"],
        Check: { TTL: "1h", Status: "passing" },
      });
      await expect.poll(() => responsesAt(port), soon).toBe(name);
    }

    await balancer.api.put("agent/service/deregister/ttl-shop");
  });

  it("routes to the last instance while only serf-drain@ has drained it", async () => {
    const server = await WebService.start("last");
    onTestFinished(() => server.close());
    await first.api.put("agent/service/register", {
      Name: "last-shop",
      Port: server.port,
      Tags: ["traefik.enable=true", "traefik.http.routers.last.rule=Host(`shop.example.com`)"],
    });
    const drain = (reason: string): Promise<unknown> =>
      first.agent.command(ourProgram(), [
        "drain",
        "-service=last-shop",
        "-wait=0s",
        `-reason=${reason}`,
      ]);
    const port = await startTraefik("watch=true");
    await expect.poll(() => responsesAt(port), soon).toBe("last");

    await drain("maintenance");
    await expect.poll(() => responsesAt(port), soon).toMatch(/^404 page not found\n$/);
    await drain("systemd");
    await expect.poll(() => responsesAt(port), soon).toBe("last");

    await first.api.put("agent/service/deregister/last-shop");
  });

  it("routes by the tags of instances, both polling and watching", async () => {
    const servers = new Map<string, WebService>();
    for (const name of ["blue", "green", "far", "moved"]) {
      servers.set(name, await WebService.start(name));
    }
    onTestFinished(() => servers.forEach((server) => server.close()));
    const register = ({ api }: OurMember, id: string, server: string): Promise<void> => {
      const port = servers.get(server)?.port;
      return api.put("agent/service/register", {
        ID: id,
        Name: "shop",
        Port: port,
        Tags: ["traefik.enable=true", "traefik.http.routers.shop.rule=Host(`shop.example.com`)"],
        Check: { HTTP: `http://127.0.0.1:${port}/`, Interval: "200ms", Timeout: "5s" },
      });
    };
    // Use the instance ID `shop` on both machines, to check that Traefik distinguishes instances by
    // node.
    await register(first, "shop", "blue");
    await register(first, "shop-green", "green");
    await register(second, "shop", "far");
    const ports = [await startTraefik("refreshInterval=200ms"), await startTraefik("watch=true")];
    const bothRespond = (expected: string): Promise<void> =>
      expect.poll(() => Promise.all(ports.map(responsesAt)), soon).toEqual([expected, expected]);
    await bothRespond("blue far green");

    (servers.get("blue") as WebService).status = 500;
    await bothRespond("far green");

    await register(first, "shop", "moved");
    await bothRespond("far green moved");

    await first.agent.command(ourProgram(), ["drain", "-id=shop-green", "-wait=0s"]);
    await bothRespond("far moved");

    await first.api.put("agent/maintenance?enable=true");
    await bothRespond("far");

    await first.api.put("agent/maintenance?enable=false");
    await second.agent.kill();
    await bothRespond("moved");

    // Only the dead agent's instance remains. It still works, so it serves as the last resort.
    await first.api.put("agent/service/deregister/shop");
    await bothRespond("far");
  });
});
