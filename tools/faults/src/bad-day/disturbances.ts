/** What goes wrong on a bad day, in the order of the table. Each is repaired before it returns. */
import { pause, timeUntil } from "../cluster.ts";
import type { Machine } from "./machine.ts";
import type { Site } from "./site.ts";

/** Figures of the second table, by the title of their row. Times are in seconds. */
export type Extras = Readonly<Record<string, number>>;

/** One row of the table. */
export interface Disturbance {
  readonly name: string;
  readonly title: string;
  readonly run: (site: Site, victim: Machine) => Promise<Extras | void>;
}

/** A fault lasts this long after DNS has noticed it, so that every slower list shows in the figures. */
const LINGER_MS = 5_000;
const NOTICE_LIMIT_MS = 60_000;
const FLAP_MS = 3_000;
const FLAP_COUNT = 20;

/** @returns the seconds until DNS answers without the machine. */
async function goneFromDns(site: Site, service: string, { host }: Machine): Promise<number> {
  const isGone = async (): Promise<boolean> =>
    (await site.lookUp(service))?.includes(host.address) === false;
  return ((await timeUntil(isGone, NOTICE_LIMIT_MS, 10)) ?? Infinity) / 1_000;
}

/** Lets a fault of the victim last until it has been noticed. @returns as `goneFromDns`. */
async function endure(site: Site, victim: Machine): Promise<number> {
  const seconds = await goneFromDns(site, "web", victim);
  await pause(LINGER_MS);
  return seconds;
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

export const disturbances: readonly Disturbance[] = [
  {
    name: "service-killed",
    title: "service killed",
    async run(site, victim) {
      const killed = victim.stop("web");
      const [quick, usual] = await Promise.all([
        goneFromDns(site, "quick", victim),
        endure(site, victim),
      ]);
      await killed;
      await site.startService(victim);
      return {
        "dead service gone from DNS, first failure counts (s)": quick,
        "dead service gone from DNS, defaults (s)": usual,
      };
    },
  },
  {
    name: "service-500",
    title: "service answers 500",
    async run(site, victim) {
      victim.signal("web", "SIGUSR2");
      await endure(site, victim);
      victim.signal("web", "SIGUSR2");
    },
  },
  {
    name: "service-hangs",
    title: "service hangs",
    async run(site, victim) {
      victim.signal("web", "SIGSTOP");
      await endure(site, victim);
      victim.signal("web", "SIGCONT");
    },
  },
  {
    name: "service-flaps",
    title: "service flaps for a minute",
    async run(site, victim) {
      const before = site.reloadCount;
      for (let count = 0; count < FLAP_COUNT; count += 1) {
        victim.signal("web", "SIGUSR2");
        await pause(FLAP_MS);
      }
      return site.product.hasHaproxy ? { "reloads while it flaps": site.reloadCount - before } : {};
    },
  },
  {
    name: "machine-killed",
    title: "machine killed",
    async run(site, victim) {
      victim.host.setLink("down");
      const [seconds] = await Promise.all([endure(site, victim), victim.killAll()]);
      victim.host.setLink("up");
      await site.boot(victim);
      return { "dead machine gone from DNS (s)": seconds };
    },
  },
  {
    name: "link-down",
    title: "link down",
    async run(site, victim) {
      victim.host.setLink("down");
      await endure(site, victim);
      victim.host.setLink("up");
    },
  },
  { name: "drain", title: "drain, then a restart of the service", run: restartService },
  {
    name: "services-restart",
    title: "rolling restart of all services",
    async run(site) {
      for (const web of site.webs) await restartService(site, web);
    },
  },
  {
    name: "agents-restart",
    title: "rolling restart of all agents, which leave",
    async run(site) {
      for (const each of [...site.webs, site.balancer]) await restartAgents(site, [each], "SIGINT");
    },
  },
  {
    name: "balancer-restarts",
    title: "the balancer's agent killed and started",
    run: (site) => restartAgents(site, [site.balancer], "SIGKILL"),
  },
  {
    name: "seeds-restart",
    title: "both seeds' agents killed and started",
    run: (site) => restartAgents(site, site.webs.slice(0, 2), "SIGKILL"),
  },
];
