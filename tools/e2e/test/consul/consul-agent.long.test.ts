/** End-to-end tests of `-consul-addr`: authentication, restarts, limits, DNS and sidecar mode. */
import { Resolver } from "node:dns/promises";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { connect } from "node:net";
import { join } from "node:path";
import { text as readText } from "node:stream/consumers";
import { freePort, waitTimeoutMs } from "@x/test-support";
import { afterEach, beforeEach, describe, expect, it, onTestFinished } from "vitest";
import { writeCertificate } from "@x/test-support/certificates";
import { type AgentProcess, runCommand } from "@x/test-support/agent-process";
import { ConsulApi, ConsulLab, idsIn, type OurMember } from "@x/test-support/consul-api";
import { ourProgram, programOnPath, referenceProgram } from "@x/test-support/programs";
import { curl, type RunningProgram } from "@x/test-support/running-program";

const ours = ourProgram();
const reference = referenceProgram();
const soon = { timeout: waitTimeoutMs, interval: 50 };
const HOST = "ip-10-0-1-185.eu-west-1.compute.internal";

let lab: ConsulLab;
beforeEach(() => void (lab = new ConsulLab()));
afterEach(() => lab.close());

function file(name: string, content: unknown): string {
  writeFileSync(join(lab.folder, name), JSON.stringify(content));
  return join(lab.folder, name);
}

function command(...words: readonly string[]): RunningProgram {
  return lab.run(ours.executable, [...ours.words, ...words]);
}

async function startUi(agent: AgentProcess, ...flags: readonly string[]): Promise<ConsulApi> {
  const addresses = [`-rpc-addr=${agent.rpc}`, "-http-addr=127.0.0.1:0", "-consul-addr=[::1]:0"];
  const ui = command("ui", ...addresses, ...flags);
  return new ConsulApi(await ui.sees(/Consul's API at http:\/\/(\S+)\//));
}

function registration(name: string, more: object = {}): object {
  return { Name: name, Port: 80, Check: { TTL: "10m", Status: "passing" }, ...more };
}

describe("in our agent", () => {
  it.skipIf(programOnPath("curl") === undefined)(
    "shares tokens and the TLS certificate with the HTTP API, and reloads tokens",
    async () => {
      const { httpCertFile, httpKeyFile } = writeCertificate(lab.folder, "agent");
      const settings = {
        consul_addr: `[::1]:${await freePort()}`,
        rpc_auth: "controls-all",
        http_cert_file: httpCertFile,
        http_key_file: httpKeyFile,
      };
      const config = file("agent.json", { ...settings, http_read_token: "only-reads" });
      const flags = [`-config-file=${config}`, "-log-level=trace"];
      const agent = await lab.agents.start(ours, { node: HOST, flags });
      const status = async (path: string, ...words: string[]): Promise<number> =>
        (
          await curl(
            `https://${settings.consul_addr}/v1/${path}`,
            "--cacert",
            httpCertFile,
            ...words,
          )
        ).status;
      const drain = "agent/maintenance?enable=true";

      expect(
        await Promise.all([
          status("catalog/nodes"),
          status("catalog/nodes?token=a-guess"),
          status("catalog/nodes?token=only-reads"),
          status("agent/self", "-H", "X-Consul-Token: only-reads"),
          status(drain, "-XPUT", "-H", "X-Consul-Token: only-reads"),
          status(drain, "-XPUT", "-H", "Authorization: Bearer controls-all"),
        ]),
      ).toEqual([401, 401, 200, 200, 403, 200]);

      file("agent.json", { ...settings, http_read_token: "reads-next" });
      agent.signal("SIGHUP");
      await expect.poll(() => status("catalog/nodes?token=reads-next"), soon).toBe(200);
      expect(await status("catalog/nodes?token=only-reads")).toBe(401);
      expect(agent.output).toContain(`Consul API: https://${settings.consul_addr}/`);
      expect(agent.output).not.toMatch(/a-guess|only-reads|reads-next|controls-all/);
    },
  );

  it("reports a port conflict, a missing token and an invalid datacenter", async () => {
    const validationError = async (...flags: string[]): Promise<string> => {
      const { exitCode, stdout, stderr } = await runCommand(ours, ["validate", ...flags]);
      return `${exitCode} ${stdout}${stderr}`;
    };

    expect(
      await Promise.all([
        validationError("-consul-addr=127.0.0.1", "-http-addr=127.0.0.1:8500"),
        validationError("-consul-addr=0.0.0.0:8500"),
        validationError("-consul-addr=127.0.0.1:8500", "-consul-datacenter=eu.west"),
      ]),
    ).toEqual([
      expect.stringMatching(/^1 .*http_addr and consul_addr both use port 8500/s),
      expect.stringMatching(/^1 .*there is no token.*-consul-addr/s),
      expect.stringMatching(/^1 .*"eu.west".*-consul-datacenter/s),
    ]);
  });

  it("returns 503 until the agent has joined, and uses higher indexes after a restart", async () => {
    const [web] = (await lab.startOurs([HOST])) as [OurMember];
    await web.api.put("agent/service/register", registration("web", { Tags: ["v2"] }));
    const api = new ConsulApi(`127.0.0.1:${await freePort()}`);
    const flags = [`-consul-addr=${api.address}`, `-retry-join=127.0.0.1:${await freePort()}`];
    const options = { node: "balancer", flags, bindPort: await freePort() };
    const indexes: number[] = [];

    for (let start = 0; start < 2; start += 1) {
      // Pause the web agent so that it cannot reconnect to the load balancer yet.
      web.agent.signal("SIGSTOP");
      const balancer = await lab.agents.start(ours, options);
      expect((await api.get("health/service/web")).status).toBe(503);
      expect((await api.get("catalog/services")).status).toBe(503);
      expect((await api.get("agent/self")).status).toBe(200);
      web.agent.signal("SIGCONT");
      await balancer.command(ours, ["join", web.agent.bind]);

      const response = await api.get(`health/service/web?tag=v2&index=${indexes.at(-1) ?? 0}`);
      expect(idsIn(response)).toEqual(["web"]);
      indexes.push(response.index);
      await balancer.kill();
    }

    expect(indexes[1]).toBeGreaterThan(indexes[0] ?? 0);
    const elsewhere = await web.api.get(`health/service/web?tag=v2&index=${indexes[1]}`);
    expect(idsIn(elsewhere)).toEqual(["web"]);
  });

  it("wakes only the 10 affected blocking queries out of 1,000 when a remote service changes", async () => {
    const [reader, writer] = (await lab.startOurs(["reader", HOST])) as [OurMember, OurMember];
    const names = Array.from({ length: 100 }, (_, number) => `service-${number}`);
    for (const name of names) await writer.api.put("agent/service/register", registration(name));
    await expect.poll(() => reader.api.passing("service-99"), soon).toEqual(["service-99"]);
    const woken: string[] = [];
    for (const name of names) {
      const { index } = await reader.api.get(`health/service/${name}`);
      for (let count = 0; count < 10; count += 1) {
        reader.api.get(`health/service/${name}?index=${index}`).then(
          () => woken.push(name),
          () => {},
        );
      }
    }

    // Change two services in turn. The second change acts as a barrier: once its queries have
    // returned, any query that the first change woke by mistake has returned too.
    await writer.api.put("agent/check/fail/service:service-7");
    await expect.poll(() => woken.length, soon).toBeGreaterThanOrEqual(10);
    await writer.api.put("agent/service/deregister/service-8");
    await expect.poll(() => woken.length, soon).toBeGreaterThanOrEqual(20);

    expect(woken).toEqual(["service-7", "service-8"].flatMap((name) => Array(10).fill(name)));
  });

  it("limits the read token to 4,096 blocking queries, and still accepts writes", async () => {
    const flags = [
      `-config-file=${file("tokens.json", { rpc_auth: "all", http_read_token: "reads" })}`,
    ];
    const [
      {
        api: { address },
      },
    ] = (await lab.startOurs([HOST], { flags })) as [OurMember];
    const [operator, reader] = [new ConsulApi(address, "all"), new ConsulApi(address, "reads")];
    const path = `catalog/services?index=${(await reader.get("catalog/services")).index}`;
    const responses: Promise<unknown>[] = [];
    for (let count = 0; count <= 4_096; count += 1) {
      const socket = connect(Number(address.split(":")[1]), "127.0.0.1");
      await once(socket, "connect");
      socket.write(`GET /v1/${path}&token=reads HTTP/1.0\r\n\r\n`);
      responses.push(readText(socket).then((text) => text.split("\r\n").at(-1)));
    }

    const rejection = await Promise.race(responses);
    expect(rejection).toContain("Too many blocking queries (4096)");
    expect((await reader.get("catalog/nodes")).status).toBe(200);
    await operator.put("agent/service/register", { Name: "web" });

    const others = (await Promise.all(responses)).filter((text) => text !== '{"web":[]}');
    expect(others).toEqual([rejection]);
  });

  it("follows redirects in a registered HTTP check, and rejects script checks", async () => {
    const [{ api }] = (await lab.startOurs([HOST])) as [OurMember];
    const port = await freePort();
    const server = createServer(({ url }, response) =>
      response.writeHead(url === "/moved" ? 200 : 302, { location: "/moved" }).end(),
    ).listen(port, "127.0.0.1");
    onTestFinished(() => void server.close());
    const paths: unknown[] = [];
    server.on("request", ({ url }) => paths.push(url));
    const check = { HTTP: `http://127.0.0.1:${port}/health`, Interval: "1s" };

    await api.put("agent/service/register", { Name: "web", Check: check });
    const script = { Name: "evil", Check: { Args: ["true"], Interval: "1s" } };
    const rejection = await api.ask("PUT", "agent/service/register", script);

    await expect.poll(() => api.passing("web"), soon).toEqual(["web"]);
    expect(paths.slice(0, 2)).toEqual(["/health", "/moved"]);
    expect([rejection.status, rejection.text]).toEqual([400, expect.stringMatching(/script/i)]);
  });

  it("uses the configured datacenter in the API and DNS, including in sidecars", async () => {
    const datacenter = "-consul-datacenter=paris";
    const address = `127.0.0.1:${await freePort()}`;
    const flags = [datacenter, `-dns-addr=${address}`, "-dns-domain=consul"];
    const [{ agent, api }] = (await lab.startOurs([HOST], { flags })) as [OurMember];
    await api.put("agent/service/register", registration("web", { Tags: ["v2"] }));
    const beside = [`-rpc-addr=${agent.rpc}`, "-dns-addr=127.0.0.1:0", "-dns-domain=consul"];
    const servers = [address, await command("dns", ...beside, datacenter).sees(/ at (\S+)/)];

    for (const each of [api, await startUi(agent, datacenter)]) {
      expect((await each.get("catalog/datacenters")).text).toBe('["paris"]');
      expect((await each.get("catalog/nodes?dc=paris")).status).toBe(200);
      expect((await each.get("catalog/nodes?dc=dc1")).status).toBe(400);
    }
    for (const server of servers) {
      const resolver = new Resolver();
      resolver.setServers([server]);
      for (const name of ["web.service.paris", "v2.web.service", `${HOST}.node.paris`]) {
        expect(await resolver.resolve4(`${name}.consul`)).toEqual(["127.0.0.1"]);
      }
      await expect(resolver.resolve4("web.service.dc1.consul")).rejects.toThrow("ENOTFOUND");
    }
  });
});

describe("serf ui", () => {
  it("reads and writes through our agent, and serves cached responses after the agent dies", async () => {
    const agent = await lab.agents.start(ours, { node: HOST });
    const api = await startUi(agent);
    const empty = await api.get("health/service/web?passing");
    const waiting = api.get(`health/service/web?passing&index=${empty.index}`);

    await api.put("agent/service/register", { Name: "web", ID: "a/b", Check: { TTL: "10m" } });
    expect(JSON.parse((await api.get("agent/services")).text)).toHaveProperty(["a/b", "Port"], 0);
    await api.put("agent/check/pass/service:a/b?note=fine");

    expect(idsIn(await waiting)).toEqual(["a/b"]);
    const last = await api.get("health/service/web?passing");
    expect(last.text).toContain('"Output":"fine"');
    await agent.kill();
    expect(await api.get("health/service/web?passing")).toMatchObject({ text: last.text });
    expect((await api.ask("PUT", "agent/service/deregister/a/b")).status).toBe(503);
  });

  it.skipIf(reference === undefined)(
    "reads and drains through a HashiCorp Serf agent",
    async () => {
      const agent = await lab.agents.start(reference ?? ours, { node: HOST });
      // Add a second member, because a lone agent's catalogue stays incomplete for a minute.
      await lab.agents.start(reference ?? ours, { node: "other", flags: [`-join=${agent.bind}`] });
      const services = [{ name: "web", id: "web-1", port: 80, tags: ["v2"] }];
      const config = `-config-file=${file("services.json", { services })}`;
      command("check", `-rpc-addr=${agent.rpc}`, config);
      const api = await startUi(agent);
      const failing = async (): Promise<string[]> => {
        const checks = JSON.parse((await api.get("health/state/critical")).text) as object[];
        return checks.map((check) => Object.values(check).slice(1, 5).join(" | "));
      };
      await expect.poll(() => api.passing("web"), soon).toEqual(["web-1"]);
      expect((await api.get("agent/service/web-1")).text).toContain('"Tags":["v2"]');

      await api.put("agent/maintenance?enable=true&reason=disk");
      await api.put("agent/service/maintenance/web-1?enable=true&reason=disk");
      await expect
        .poll(failing, soon)
        .toEqual([
          "_node_maintenance | Node Maintenance Mode | critical | disk",
          "_service_maintenance:web-1 | Service Maintenance Mode | critical | disk",
        ]);
      await api.put("agent/maintenance?enable=false");
      await api.put("agent/service/maintenance/web-1?enable=false");
      await expect.poll(failing, soon).toEqual([]);

      const rejection = await api.ask("PUT", "agent/service/register", registration("db"));
      expect([rejection.status, rejection.text]).toEqual([400, expect.stringContaining("agent")]);
    },
  );
});
