/** Checks that Vault and Nomad can register with our agent as they do with a Consul agent. */
import { Resolver } from "node:dns/promises";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { freePort, waitTimeoutMs } from "@x/test-support";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { condaProgram } from "@x/test-support/conda-programs";
import { ConsulApi, ConsulLab, type OurMember } from "@x/test-support/consul-api";
import type { RunningProgram } from "@x/test-support/running-program";

const [consul = "", nomad = "", vault = ""] = [
  condaProgram("consul"),
  condaProgram("nomad"),
  condaProgram("vault"),
];
const NODE = "ip-10-0-1-185.eu-west-1.compute.internal";
const TOKEN = "only-services";
const soon = { timeout: 2 * waitTimeoutMs, interval: 200 };

let lab: ConsulLab;
beforeEach(() => void (lab = new ConsulLab()));
afterEach(() => lab.close());

function file(name: string, content: unknown): string {
  writeFileSync(
    join(lab.folder, name),
    typeof content === "string" ? content : JSON.stringify(content),
  );
  return join(lab.folder, name);
}

async function startOurs(flags: readonly string[] = []): Promise<OurMember> {
  const config = `-config-file=${file("serf.json", { rpc_auth: "controls-all", services_token: TOKEN })}`;
  const [member] = await lab.startOurs([NODE], { flags: [config, ...flags] });
  const { agent, api } = member as OurMember;
  return { agent, api: new ConsulApi(api.address, TOKEN) };
}

describe.skipIf(vault === "" || consul === "")("Vault", () => {
  const registries = {
    Consul: async (dnsPort: number) =>
      (await lab.startConsul(consul, [NODE], { dnsPort }))[0] as ConsulApi,
    Serf: async (dnsPort: number) =>
      (await startOurs([`-dns-addr=127.0.0.1:${dnsPort}`, "-dns-domain=consul"])).api,
  };

  it.each(["Consul", "Serf"] as const)(
    "is in the DNS of %s only while it is unsealed",
    { timeout: 300_000 },
    async (name) => {
      const [dnsPort, port] = [await freePort(), await freePort()];
      const api = await registries[name](dnsPort);
      const resolver = new Resolver();
      resolver.setServers([`127.0.0.1:${dnsPort}`]);
      const portsOf = (host: string): Promise<number[]> =>
        resolver.resolveSrv(`${host}.service.consul`).then(
          (records) => records.map((record) => record.port),
          ({ code }: NodeJS.ErrnoException) =>
            code === "ENOTFOUND" || code === "ENODATA" ? [] : [-1],
        );
      const seen = async () => ({
        checks: (
          JSON.parse((await api.get("health/checks/vault")).text) as {
            Name: string;
            Status: string;
          }[]
        ).map(({ Name, Status }) => `${Name}: ${Status}`),
        all: await portsOf("vault"),
        active: await portsOf("active.vault"),
      });
      const sealed = { checks: ["Vault Sealed Status: critical"], all: [], active: [] };
      const config = {
        storage: { inmem_ha: {} },
        listener: {
          tcp: {
            address: `127.0.0.1:${port}`,
            cluster_address: `127.0.0.1:${await freePort()}`,
            tls_disable: true,
          },
        },
        service_registration: { consul: { address: api.address, token: TOKEN } },
        api_addr: `http://127.0.0.1:${port}`,
        disable_mlock: true,
      };
      const server = lab.run(vault, ["server", `-config=${file("vault.json", config)}`], {
        HOME: lab.folder,
      });
      const call = async (path: string, body: object, token = ""): Promise<string> => {
        const request = {
          method: "PUT",
          body: JSON.stringify(body),
          headers: { "x-vault-token": token },
        };
        return (await fetch(`${config.api_addr}/v1/sys/${path}`, request)).text();
      };
      await server.sees("Vault server started");
      await expect.poll(seen, soon).toEqual(sealed);

      const made = JSON.parse(await call("init", { secret_shares: 1, secret_threshold: 1 })) as {
        keys: string[];
        root_token: string;
      };
      await call("unseal", { key: made.keys[0] });
      const unsealed = { checks: ["Vault Sealed Status: passing"], all: [port], active: [port] };
      await expect.poll(seen, soon).toEqual(unsealed);

      await call("seal", {}, made.root_token);
      await expect.poll(seen, soon).toEqual(sealed);

      await call("unseal", { key: made.keys[0] });
      await expect.poll(seen, soon).toEqual(unsealed);

      server.signal("SIGTERM");
      await expect.poll(seen, soon).toEqual({ checks: [], all: [], active: [] });
      expect(server.output).not.toContain("Unexpected response code");
    },
  );
});

describe.skipIf(nomad === "")("Nomad", () => {
  async function startNomad(api: ConsulApi): Promise<{ agent: RunningProgram; address: string }> {
    const ports = { http: await freePort(), rpc: await freePort(), serf: await freePort() };
    const config = `
      data_dir = "${join(lab.folder, "nomad")}"
      disable_update_check = true
      ports { http = ${ports.http}, rpc = ${ports.rpc}, serf = ${ports.serf} }
      client {
        cpu_total_compute = 1000
        options = {
          # These fingerprinters would contact cloud metadata endpoints.
          "fingerprint.denylist" = "env_aws,env_gce,env_azure,env_digitalocean"
          "driver.allowlist" = "raw_exec"
        }
      }`;
    const agent = lab.run(
      nomad,
      ["agent", "-dev", "-log-level=info", `-config=${file("nomad.hcl", config)}`],
      {
        CONSUL_HTTP_ADDR: api.address,
        // Set the token in the environment, because Nomad does not use the token from its
        // configuration file when it renders templates.
        CONSUL_HTTP_TOKEN: TOKEN,
      },
    );
    await agent.sees("node registration complete", soon.timeout);
    return { agent, address: `http://127.0.0.1:${ports.http}` };
  }

  /** Writes a job whose task serves its rendered template over HTTP. Returns the file's path. */
  function job(version: string): string {
    const script = file(
      "task.cjs",
      `require("node:http").createServer((_, answer) => answer.end(require("node:fs").readFileSync("local/db.txt"))).listen(process.env.NOMAD_PORT_http);`,
    );
    return file(
      "shop.nomad.hcl",
      `
      job "shop" {
        update { min_healthy_time = "1s" }
        group "web" {
          network {
            port "http" {}
          }
          service {
            name = "shop"
            port = "http"
            tags = ["${version}"]
            check {
              type = "http"
              path = "/"
              interval = "1s"
              timeout = "2s"
            }
          }
          task "server" {
            driver = "raw_exec"
            env { VERSION = "${version}" }
            config {
              command = "${process.execPath}"
              args = ["${script}"]
            }
            template {
              data = "{{ range service \\"db\\" }}{{ .Address }}:{{ .Port }}{{ end }}"
              destination = "local/db.txt"
              change_mode = "noop"
            }
          }
        }
      }`,
    );
  }

  it(
    "places, updates and stops a job with a service, a check and a template",
    { timeout: 400_000 },
    async () => {
      const { api } = await startOurs();
      const db = (Port: number) =>
        api.put("agent/service/register", { Name: "db", Address: "10.0.0.5", Port });
      await db(5_432);
      const { agent, address } = await startNomad(api);
      const command = async (...words: string[]): Promise<void> => {
        const run = lab.run(nomad, ["job", ...words], { NOMAD_ADDR: address });
        const ending = await run.ends(soon.timeout).catch((error: unknown) => error);
        expect(ending, `${run.output}\n${agent.output}`).toBe(0);
      };
      const serving = async (): Promise<string[]> => {
        const entries = JSON.parse((await api.get("health/service/shop?passing")).text) as {
          Service: { Tags: string[]; Address: string; Port: number };
        }[];
        return Promise.all(
          entries.map(async ({ Service: { Tags, Address, Port } }) => {
            const host = Address.includes(":") ? `[${Address}]` : Address;
            return `${Tags.join()} uses ${await (await fetch(`http://${host}:${Port}/`)).text()}`;
          }),
        );
      };

      try {
        // `nomad job run` blocks until the service's health check passes.
        await command("run", job("v1"));
        expect(await serving()).toEqual(["v1 uses 10.0.0.5:5432"]);
        await db(5_433);
        await expect.poll(serving, soon).toEqual(["v1 uses 10.0.0.5:5433"]);

        await command("run", job("v2"));
        expect(await serving()).toEqual(["v2 uses 10.0.0.5:5433"]);
        await expect.poll(async () => (await api.passing("nomad"))?.length, soon).toBe(3);

        await command("stop", "shop");
        await expect.poll(async () => (await api.get("health/service/shop")).text, soon).toBe("[]");
      } finally {
        // Stop Nomad gracefully, because SIGKILL would leave its tasks running.
        agent.signal("SIGINT");
        await agent.ends();
      }
      expect((await api.get("catalog/services")).text).toBe('{"db":[]}');
      expect(agent.output).not.toContain("Unexpected response code");
    },
  );
});
