/** Disturbs the site of each product while requests flow, and counts those that fail. */
import { join } from "node:path";
import { condaProgram } from "../../../interop/src/conda-programs.ts";
import { ourProgram, referenceProgram } from "../../../interop/src/programs.ts";
import { pause } from "../cluster.ts";
import type { TestHost } from "../test-network.ts";
import type { Outcome } from "./bad-day-table.ts";
import type { Disturbance, Extras } from "./disturbances.ts";
import { Machine } from "./machine.ts";
import { consulProduct, type Machines, type Product, serfProduct } from "./products.ts";
import { Site } from "./site.ts";
import { withTraffic } from "./traffic.ts";

/** Three web servers, the balancer, and Consul's server. */
const SITE_HOST_COUNT = 5;
const KINDS = ["ours", "reference", "consul"] as const;
/** Each product has a site of its own. */
export const BAD_DAY_HOST_COUNT = KINDS.length * SITE_HOST_COUNT;

/** Requests go on for this long after the servers are back in the lists, since HAProxy still reloads. */
const AFTER_MS = 1_000;

/** What to measure. */
export interface BadDay {
  readonly hosts: readonly TestHost[];
  /** Some of `ours`, `reference` and `consul`. Others are passed over. */
  readonly clusters: readonly string[];
  readonly chosen: readonly Disturbance[];
  readonly runs: number;
  /** For the logs. */
  readonly folder: string;
}

/**
 * The sites run at the same time, since they mostly wait. Writes each outcome to standard error as
 * soon as it is known.
 *
 * @throws {Error} if a site does not recover, after all sites have ended.
 */
export async function measureBadDay(day: BadDay): Promise<readonly Outcome[]> {
  const kinds = KINDS.filter((kind) => day.clusters.includes(kind));
  const sites = await Promise.allSettled(
    kinds.map((kind, index) =>
      measureSite(kind, { ...day, hosts: day.hosts.slice(index * SITE_HOST_COUNT) }),
    ),
  );
  return sites.flatMap((site) => {
    if (site.status === "rejected") throw site.reason;
    return site.value;
  });
}

async function measureSite(kind: (typeof KINDS)[number], day: BadDay): Promise<readonly Outcome[]> {
  const outcomes: Outcome[] = [];
  for (let run = 1; run <= day.runs; run += 1) {
    const machines = machinesOn(day.hosts, join(day.folder, `bad-day-${kind}-${run}`));
    const product = productOf(kind, machines);
    if (product === undefined) break;
    const site = new Site(product, machines);
    try {
      await site.start();
      for (const [index, disturbance] of day.chosen.entries()) {
        if (disturbance.suits?.(product) === false) continue;
        // The victims take turns, or one of them would be held for flapping.
        const victim = site.webs[(run + index) % site.webs.length] as Machine;
        outcomes.push(await measure(site, disturbance, victim));
        process.stderr.write(`${JSON.stringify(outcomes.at(-1))}\n`);
      }
    } finally {
      await site.close();
    }
  }
  return outcomes;
}

async function measure(site: Site, disturbance: Disturbance, victim: Machine): Promise<Outcome> {
  // Otherwise a fault would always begin at the same moment between two checks.
  await pause(1_000 * Math.random());
  let extras: Extras = {};
  const routes = await withTraffic(site.routes, async () => {
    extras = (await disturbance.run(site, victim)) ?? {};
    await site.recovery();
    await pause(AFTER_MS);
  });
  return { product: site.product.title, disturbance: disturbance.title, routes, extras };
}

function machinesOn(hosts: readonly TestHost[], folder: string): Machines {
  const machines = hosts.slice(0, SITE_HOST_COUNT).map((host) => new Machine(host, folder));
  const [balancer, server] = machines.slice(-2) as [Machine, Machine];
  return { webs: machines.slice(0, -2), balancer, server };
}

function productOf(kind: (typeof KINDS)[number], machines: Machines): Product | undefined {
  if (kind === "ours") return serfProduct(ourProgram(), machines);
  if (kind === "reference") {
    const reference = referenceProgram();
    return reference && serfProduct(reference, machines);
  }
  const consul = condaProgram("consul");
  return consul === undefined ? undefined : consulProduct(consul, machines);
}
