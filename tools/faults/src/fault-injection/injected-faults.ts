/**
 * The faults that the benchmark injects into a load-balanced site, in the order of the results
 * table. Each `run` function repairs its fault before returning.
 */
import { type FigureName, GONE_LIMIT_MS } from "@x/bench/metric-definitions";
import { pause, timeUntil } from "../cluster.ts";
import { switchAddress } from "../namespace-network.ts";
import type { Machine } from "./machine.ts";
import { type CheckedService, DRAIN_WAIT_S, type Product, serf } from "./discovery-products.ts";
import type { Site } from "./load-balanced-site.ts";
import { serverCountInTraefik, traefikOn } from "./traefik.ts";
import { answers } from "./load-generator.ts";

/**
 * Results other than failed requests: detection times in milliseconds, and the number of HAProxy
 * reloads.
 */
export type Extras = Readonly<Partial<Record<FigureName | "reloads", number>>>;

/** A fault scenario, which produces one row of the results table. */
export interface FaultScenario {
  readonly name: string;
  readonly title: string;
  /** Selects the products that the fault applies to. Default: all products. */
  readonly suits?: (product: Product) => boolean;
  readonly run: (site: Site, victim: Machine) => Promise<Extras | void>;
}

/**
 * How long a fault continues after DNS has dropped the affected server. This captures the failed
 * requests of HAProxy and Traefik, which can react later than DNS.
 */
const LINGER_MS = 5_000;
const FLAP_MS = 3_000;
const FLAP_COUNT = 20;
/**
 * The duration of long-lasting faults. It exceeds the time that any product needs to declare a
 * member failed.
 */
const LONG_FAULT_MS = 20_000;
/** The default value of the agent's `ready_timeout` setting. */
const READY_TIMEOUT_MS = 60_000;

/** Returns the milliseconds until the machine disappears from DNS responses. */
async function goneFromDns(site: Site, service: string, { host }: Machine): Promise<number> {
  const isGone = async (): Promise<boolean> =>
    (await site.lookUp(service))?.includes(host.address) === false;
  return (await timeUntil(isGone, GONE_LIMIT_MS, 10)) ?? GONE_LIMIT_MS;
}

async function goneFromTraefik({ balancer, product, webs }: Site): Promise<Extras> {
  if (!product.hasTraefik) return {};
  const isGone = async (): Promise<boolean> => (await serverCountInTraefik(balancer)) < webs.length;
  const goneMs = (await timeUntil(isGone, GONE_LIMIT_MS, 50)) ?? GONE_LIMIT_MS;
  return { "machine-killed-traefik": goneMs };
}

/**
 * Waits until the victim disappears from DNS, and then for a further `LINGER_MS`. Returns the
 * milliseconds until it disappeared.
 */
async function waitForDetection(site: Site, victim: Machine): Promise<number> {
  const goneMs = await goneFromDns(site, "web", victim);
  await pause(LINGER_MS);
  return goneMs;
}

/**
 * Blocks gossip between the load balancers and the web servers while `meanwhile` runs. Consul's
 * server is on the load balancer's side of the partition.
 */
async function withPartition(
  site: Site,
  balancerCount: 1 | 2,
  meanwhile: () => Promise<void>,
): Promise<void> {
  const { balancer, product, server, webs } = site;
  const block = (from: readonly Machine[]): readonly string[] =>
    from.map(({ host }) => `ip saddr ${host.address} th dport { 7946, 8300, 8301 } drop`);
  const startsSecond = balancerCount === 2 && !product.hasServer;
  if (startsSecond) await site.startAgent(server);
  await pause(LINGER_MS);
  for (const { host } of webs) host.drop(block([balancer, server]));
  for (const { host } of [balancer, server]) host.drop(block(webs));
  await meanwhile();
  for (const { host } of [...webs, balancer, server]) host.drop([]);
  await site.reunion();
  if (startsSecond) await server.stop("agent", "SIGINT");
}

async function restartBalancer(site: Site, afterMs: number): Promise<void> {
  await pause(2 * LINGER_MS);
  await site.balancer.stop("agent", "SIGTERM");
  await site.startAgent(site.balancer);
  await pause(afterMs);
}

async function restartService(site: Site, web: Machine): Promise<void> {
  await web.run(site.product.drain);
  await web.stop("web");
  await site.startService(web);
  await web.run(site.product.endDrain);
  await site.recovery();
}

async function restartAgents(
  site: Site,
  machines: readonly Machine[],
  signal: NodeJS.Signals,
): Promise<void> {
  await Promise.all(machines.map((machine) => machine.stop("agent", signal)));
  await Promise.all(machines.map((machine) => site.startAgent(machine)));
  await pause(LINGER_MS);
  await site.recovery();
}

/** Replaces every web server's service definitions while `during` runs. */
async function withServices(
  site: Site,
  servicesOf: (web: Machine) => readonly CheckedService[],
  during: () => Promise<void>,
): Promise<void> {
  // Update one server at a time. A new Consul check starts as critical, so updating all servers at
  // once would leave none to serve requests.
  const declare = async (declared?: typeof servicesOf): Promise<void> => {
    for (const web of site.webs) {
      site.product.declare(web, declared?.(web));
      await pause(2_000);
    }
  };
  await declare(servicesOf);
  await during();
  await declare();
}

export const disturbances: readonly FaultScenario[] = [
  {
    name: "service-killed",
    title: "A service crashes",
    async run(site, victim) {
      const killed = victim.stop("web");
      const [quick, usual] = await Promise.all([
        goneFromDns(site, "quick", victim),
        waitForDetection(site, victim),
      ]);
      await killed;
      await site.startService(victim);
      return { "service-killed": usual, "service-killed-tcp": quick };
    },
  },
  {
    name: "service-500",
    title: "A service returns HTTP 500",
    async run(site, victim) {
      victim.signal("web", "SIGUSR2");
      const goneMs = await waitForDetection(site, victim);
      victim.signal("web", "SIGUSR2");
      return { "service-500": goneMs };
    },
  },
  {
    name: "service-hangs",
    title: "A service hangs",
    async run(site, victim) {
      victim.signal("web", "SIGSTOP");
      const [strict, usual] = await Promise.all([
        goneFromDns(site, "strict", victim),
        waitForDetection(site, victim),
      ]);
      victim.signal("web", "SIGCONT");
      return { "service-hangs": usual, "service-hangs-strict": strict };
    },
  },
  {
    name: "service-flaps",
    title: "A service flaps for a minute",
    async run(site, victim) {
      const before = site.reloadCount;
      for (let count = 0; count < FLAP_COUNT; count += 1) {
        victim.signal("web", "SIGUSR2");
        await pause(FLAP_MS);
      }
      return site.product.hasHaproxy ? { reloads: site.reloadCount - before } : {};
    },
  },
  {
    name: "machine-killed",
    title: "A machine dies",
    async run(site, victim) {
      victim.host.setLink("down");
      const [goneMs, inTraefik] = await Promise.all([
        waitForDetection(site, victim),
        goneFromTraefik(site),
        victim.killAll(),
      ]);
      victim.host.setLink("up");
      await site.boot(victim);
      return { "machine-killed": goneMs, ...inTraefik };
    },
  },
  {
    name: "seed-killed",
    title: "A seed dies and a service is added",
    // A production Consul cluster has three servers, whereas this site has one.
    suits: ({ hasServer, hasTraefik }) => hasTraefik && !hasServer,
    async run(site) {
      const { balancer, product, webs } = site;
      const [seed, , other] = webs as [Machine, Machine, Machine];
      const isFound = (): Promise<boolean> => answers({ ...traefikOn(balancer), path: "/added" });
      if ((await timeUntil(async () => !(await isFound()))) === undefined) {
        throw new Error(
          `${product.title}: Traefik still routes to the service of the previous run`,
        );
      }
      seed.host.setLink("down");
      await seed.killAll();
      const url = `http://${other.host.address}/health`;
      product.declare(
        other,
        ["web", "added"].map((name) => ({ name, url })),
      );
      const [foundMs] = await Promise.all([timeUntil(isFound), pause(LONG_FAULT_MS)]);
      product.declare(other);
      seed.host.setLink("up");
      await site.boot(seed);
      if (foundMs === undefined)
        throw new Error(`${product.title}: Traefik did not find the new service`);
    },
  },
  {
    name: "link-down",
    title: "A machine's network link goes down",
    async run(site, victim) {
      victim.host.setLink("down");
      await waitForDetection(site, victim);
      victim.host.setLink("up");
    },
  },
  { name: "drain", title: "A service is drained and restarted", run: restartService },
  {
    name: "services-restart",
    title: "Rolling restart of all services",
    async run(site) {
      for (const web of site.webs) await restartService(site, web);
    },
  },
  {
    name: "agents-restart",
    title: "Rolling restart of all agents, with a graceful leave",
    async run(site) {
      for (const each of [...site.webs, site.balancer]) await restartAgents(site, [each], "SIGINT");
    },
  },
  {
    name: "balancer-restarts",
    title: "The load balancer's agent crashes and restarts",
    run: (site) => restartAgents(site, [site.balancer], "SIGKILL"),
  },
  {
    name: "seeds-restart",
    title: "Both seed agents crash and restart",
    run: (site) => restartAgents(site, site.webs.slice(0, 2), "SIGKILL"),
  },
  {
    name: "four-restarts",
    title: "Four consecutive rolling restarts of all services",
    async run(site) {
      for (let round = 0; round < 4; round += 1) {
        for (const web of site.webs) await restartService(site, web);
      }
    },
  },
  {
    name: "all-busy",
    title: "All health checks alternate between HTTP 200 and 429",
    async run(site) {
      for (let count = 1; count <= 10; count += 1) {
        await site.answerChecks(count % 2 === 0 ? "usual" : "busy");
        await pause(FLAP_MS);
      }
    },
  },
  {
    name: "gossip-blocked",
    title: "Gossip partition between two load balancers and the web servers",
    run: (site) => withPartition(site, 2, () => pause(LONG_FAULT_MS)),
  },
  {
    name: "restart-in-cut",
    title: "Gossip partition, during which one of two load balancers restarts its agent",
    run: (site) => withPartition(site, 2, () => restartBalancer(site, LONG_FAULT_MS)),
  },
  {
    name: "restart-alone",
    title:
      "Gossip partition of over a minute, during which the only load balancer restarts its agent",
    run: (site) =>
      withPartition(site, 1, () => restartBalancer(site, READY_TIMEOUT_MS + LINGER_MS)),
  },
  {
    name: "agents-killed",
    title: "The agents of all web servers crash",
    async run(site) {
      await Promise.all(site.webs.map((web) => web.stop("agent")));
      await pause(LONG_FAULT_MS);
      await Promise.all(site.webs.map((web) => site.startAgent(web)));
      await site.reunion();
    },
  },
  {
    name: "agents-restart-at-once",
    title: "The agents of all web servers restart at once (SIGTERM, as from systemd)",
    run: (site) => restartAgents(site, site.webs, "SIGTERM"),
  },
  {
    name: "folded-header",
    title: "Health check responses contain a folded (multi-line) header",
    async run(site) {
      await site.answerChecks("folded");
      await pause(LINGER_MS);
      await site.answerChecks("usual");
    },
  },
  {
    name: "name-server-silent",
    title: "The DNS resolver used by health checks stops responding",
    async run(site) {
      const named = [1, 2, 3, 4].map((number) => {
        return { name: `other-${number}`, url: `http://other-${number}.test/` };
      });
      const services = [{ name: "web", url: "http://localhost/health" }, ...named];
      await withServices(
        site,
        () => services,
        async () => {
          for (const { host } of site.webs)
            host.drop([`ip saddr ${switchAddress} ip protocol icmp drop`]);
          await pause(LONG_FAULT_MS);
          for (const { host } of site.webs) host.drop([]);
        },
      );
    },
  },
  {
    name: "answer-101",
    title: "Health checks receive a single HTTP 101 response",
    async run(site) {
      await site.answerChecks("upgrade-once");
      await pause(LINGER_MS);
    },
  },
  {
    name: "dependency-fails",
    title: "A shared dependency fails all health checks (`fail_open`)",
    async run(site) {
      const services = ({ host }: Machine): readonly CheckedService[] => [
        { name: "web", url: `http://${host.address}/health`, failsOpen: true },
      ];
      await withServices(site, services, async () => {
        await site.answerChecks("unavailable");
        await pause(2 * LINGER_MS);
        await site.answerChecks("usual");
        await pause(LINGER_MS);
      });
    },
  },
  {
    name: "blue-green",
    title: "Blue-green deployment on one machine",
    suits: ({ canRegister }) => canRegister,
    async run(site, victim) {
      const drain = (id: string): Promise<void> =>
        victim.run(serf("drain", `-id=${id}`, `-wait=${DRAIN_WAIT_S}s`));
      site.usesSrv = true;
      await site.startService(victim, "green", 81);
      await victim.run(serf("register", "-service=web:81:/health", "-id=green"));
      await drain("web");
      await victim.stop("web");
      await pause(LINGER_MS);
      await site.startService(victim);
      await victim.run(serf("drain", "-off", "-id=web"));
      await drain("green");
      await victim.run(serf("deregister", "green"));
      await victim.stop("green");
      site.usesSrv = false;
    },
  },
];
