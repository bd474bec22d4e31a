/** A test site: three web servers, and a load balancer that runs the proxies and DNS. */
import { Resolver } from "node:dns/promises";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { recipes } from "@x/test-support/recipe-cluster";
import { timeUntil } from "../cluster.ts";
import type { Machine } from "./machine.ts";
import { DNS_PORT, type Machines, type Product, serf } from "./discovery-products.ts";
import { serverCountInTraefik, startTraefik, traefikOn } from "./traefik.ts";
import { answers, type Routes, type Target, TIMEOUT_MS } from "./load-generator.ts";
import { type CheckResponse, WEB_SERVER } from "./web-server.ts";

/** Must match the port in the HAProxy recipe's template. */
const HAPROXY_PORT = 8080;

/**
 * A load-balanced website whose proxies and DNS find the web servers through one service discovery
 * product.
 */
export class Site {
  readonly product: Product;
  readonly webs: readonly Machine[];
  readonly balancer: Machine;
  readonly server: Machine;
  /**
   * Whether requests that are routed by DNS look up SRV records, instead of using A records and
   * port 80.
   */
  usesSrv = false;

  constructor(product: Product, { webs, balancer, server }: Machines) {
    this.product = product;
    this.webs = webs;
    this.balancer = balancer;
    this.server = server;
  }

  /**
   * The ways in which a client can reach a web server: through HAProxy, through Traefik, or
   * directly after a DNS lookup. A DNS client uses the first address in the response and never
   * retries.
   */
  get routes(): Routes {
    const haproxy = { host: this.balancer.host.address, port: HAPROXY_PORT };
    return {
      ...(this.product.hasHaproxy && { haproxy: () => Promise.resolve(haproxy) }),
      ...(this.product.hasTraefik && { traefik: () => Promise.resolve(traefikOn(this.balancer)) }),
      dns: async () => {
        if (this.usesSrv) return this.#lookUpSrv().catch(() => undefined);
        const [host] = (await this.lookUp("web")) ?? [];
        return host === undefined ? undefined : { host, port: 80 };
      },
    };
  }

  /** The number of times that HAProxy has been reloaded. */
  get reloadCount(): number {
    return this.#read("reloads").length;
  }

  async start(): Promise<void> {
    await Promise.all(this.webs.map((web) => this.boot(web)));
    this.product.startCompanions(this.balancer);
    await this.startAgent(this.balancer);
    await this.#until("DNS has all servers", () => this.#hasAllInDns());
    if (this.product.hasHaproxy) await this.#startHaproxy();
    if (this.product.hasTraefik) {
      startTraefik(this.balancer);
      await this.#until("Traefik answers", () => answers(traefikOn(this.balancer)));
    }
  }

  /** Starts everything that runs on a web server. */
  async boot(web: Machine): Promise<void> {
    await this.startService(web);
    this.product.startCompanions(web);
    await this.startAgent(web);
  }

  async startService(web: Machine, title = "web", port = 80): Promise<void> {
    web.start(title, [process.execPath, "--input-type=commonjs", "-e", WEB_SERVER, String(port)]);
    await this.#until(`${web.name} answers`, () => answers({ host: web.host.address, port }));
  }

  /** Changes every web server's health check response. Client requests are unaffected. */
  async answerChecks(response: CheckResponse): Promise<void> {
    for (const { host } of this.webs) {
      await (await fetch(`http://${host.address}/answer-checks/${response}`)).text();
    }
  }

  async startAgent(machine: Machine): Promise<void> {
    this.product.startAgent(machine);
    await this.#until(`the agent of ${machine.name} runs`, () =>
      machine.succeeds(this.product.probe),
    );
  }

  /**
   * Resolves a service's IPv4 addresses through the load balancer's DNS server. Returns an empty
   * array if there are none, or `undefined` if the lookup fails.
   */
  async lookUp(service: string): Promise<readonly string[] | undefined> {
    try {
      return await this.#newResolver().resolve4(`${service}.service.${this.product.domain}`);
    } catch (error) {
      const { code } = error as NodeJS.ErrnoException;
      return code === "ENOTFOUND" || code === "ENODATA" ? [] : undefined;
    }
  }

  /** Waits until DNS, HAProxy and Traefik all list the three web servers. */
  async recovery(): Promise<void> {
    const inHaproxy = (): boolean =>
      !this.product.hasHaproxy ||
      this.webs.every(({ name }) => this.#read("haproxy.cfg").includes(`server ${name} `));
    const inTraefik = async (): Promise<boolean> =>
      !this.product.hasTraefik || (await serverCountInTraefik(this.balancer)) === this.webs.length;
    await this.#until(
      "all servers are in use",
      async () => (await this.#hasAllInDns()) && inHaproxy() && inTraefik(),
    );
  }

  /**
   * Waits until the load balancer's agent lists every web server as alive. Checking DNS would not
   * be enough, because DNS falls back to instances on failed members when no instance is usable.
   */
  async reunion(): Promise<void> {
    for (const { name } of this.webs) {
      const listed = ["sh", "-c", '"$@" | grep "^$0 .* alive"', name, ...this.product.probe];
      await this.#until(`${name} is alive`, () => this.balancer.succeeds(listed));
    }
  }

  async close(): Promise<void> {
    // Use SIGTERM, because SIGKILL would orphan HAProxy's workers.
    await this.balancer.stop("haproxy", "SIGTERM");
    await Promise.all([...this.webs, this.balancer, this.server].map((each) => each.killAll()));
    for (const { host } of this.webs) host.setLink("up");
  }

  async #startHaproxy(): Promise<void> {
    const { balancer } = this;
    // The test site shares the host's syslog and `/run`, so it has no log and no admin socket.
    const recipe = readFileSync(`${recipes}/haproxy/haproxy.cfg.liquid`, "utf8");
    const source = recipe.replaceAll(/^ *(?:log|option httplog|stats socket)\b.*\n/gm, "");
    writeFileSync(join(balancer.folder, "haproxy.cfg.liquid"), source);
    const template = "-template=haproxy.cfg.liquid:haproxy.cfg";
    writeFileSync(join(balancer.folder, "reloads"), "");
    await balancer.run(serf("render", "-once", template));
    const { pid } = balancer.start("haproxy", ["haproxy", "-W", "-db", "-f", "haproxy.cfg"]);
    const reload = `echo >> reloads; kill -USR2 ${pid}`;
    balancer.start("render", serf("render", `${template}:${reload}`, "-check=haproxy -c -f {}"));
    await this.#until("HAProxy answers", () => {
      return answers({ host: balancer.host.address, port: HAPROXY_PORT });
    });
  }

  /** Each lookup gets its own resolver, because c-ares shortens its timeout after fast responses. */
  #newResolver(): Resolver {
    const resolver = new Resolver({ timeout: TIMEOUT_MS, tries: 1 });
    resolver.setServers([`${this.balancer.host.address}:${DNS_PORT}`]);
    return resolver;
  }

  async #lookUpSrv(): Promise<Target | undefined> {
    const [record] = await this.#newResolver().resolveSrv(`web.service.${this.product.domain}`);
    const [host] = record === undefined ? [] : await this.#newResolver().resolve4(record.name);
    return record && host !== undefined ? { host, port: record.port } : undefined;
  }

  async #hasAllInDns(): Promise<boolean> {
    const lists = await Promise.all(["web", "quick", "strict"].map((name) => this.lookUp(name)));
    return lists.every((list) => list?.length === this.webs.length);
  }

  #read(file: string): string {
    return this.product.hasHaproxy ? readFileSync(join(this.balancer.folder, file), "utf8") : "";
  }

  async #until(what: string, condition: () => Promise<boolean>): Promise<void> {
    if ((await timeUntil(condition)) !== undefined) return;
    throw new Error(`${this.product.title}: never true: ${what}. See ${this.balancer.folder}/..`);
  }
}
