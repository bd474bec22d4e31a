/**
 * Runs the fault-injection benchmark. It builds one load-balanced website (a `Site`) for each
 * service discovery product, injects faults into it, and measures failed requests or detection
 * times.
 */
import { join } from "node:path";
import { figureNames } from "@x/bench/metric-definitions";
import type { Values } from "@x/bench/results";
import { condaProgram } from "@x/test-support/conda-programs";
import { ourProgram, referenceProgram } from "@x/test-support/programs";
import { pause } from "../cluster.ts";
import type { TestHost } from "../namespace-network.ts";
import type { FaultScenario, Extras } from "./injected-faults.ts";
import { Machine } from "./machine.ts";
import { consulProduct, type Machines, type Product, serfProduct } from "./discovery-products.ts";
import type { Outcome } from "./request-table.ts";
import { Site } from "./load-balanced-site.ts";
import { withTraffic } from "./load-generator.ts";

/**
 * Hosts per site: three web servers, the load balancer, and a spare machine for Consul's server.
 */
const SITE_HOST_COUNT = 5;
const KINDS = ["ours", "reference", "consul"] as const;
type Kind = (typeof KINDS)[number];
/** The number of test hosts that the benchmark needs in order to run one site for each product. */
export const SITES_HOST_COUNT = KINDS.length * SITE_HOST_COUNT;

/**
 * How long requests continue after the site has recovered, so that failures during HAProxy's final
 * reload are counted too.
 */
const TRAFFIC_AFTER_RECOVERY_MS = 1_000;
/**
 * The minimum pause between faults when measuring detection times. With a shorter pause, a server
 * could fail often enough to trigger flap damping.
 */
const SETTLE_MS = 3_000;
/**
 * The maximum random delay before a fault whose detection is timed. A member takes this long to
 * probe its three peers, so faults occur at a random point in the probe cycle.
 */
const JITTER_MS = 3_000;

/** The parameters of a benchmark run. */
interface Plan {
  readonly hosts: readonly TestHost[];
  /**
   * The products to measure: any of `ours`, `reference` (HashiCorp Serf) and `consul`. Other names
   * are ignored.
   */
  readonly clusters: readonly string[];
  readonly chosen: readonly FaultScenario[];
  readonly runs: number;
  /** The directory for log files. */
  readonly folder: string;
}

/**
 * Injects each fault under client traffic, and counts the failed requests. Every run starts fresh
 * sites. Each outcome is also logged to standard error.
 */
export async function measureRequests(plan: Plan): Promise<readonly Outcome[]> {
  const all: Outcome[] = [];
  for (let run = 1; run <= plan.runs; run += 1) {
    const directory = join(plan.folder, `services-${run}`);
    const bySite = await withSites({ ...plan, folder: directory }, async (site) => {
      const outcomes: Outcome[] = [];
      for (const [index, disturbance] of plan.chosen.entries()) {
        if (disturbance.suits?.(site.product) === false) continue;
        outcomes.push(await measure(site, disturbance, victimOf(site, run + index)));
        process.stderr.write(`${JSON.stringify(outcomes.at(-1))}\n`);
      }
      return outcomes;
    });
    all.push(...bySite.flat());
  }
  return all;
}

/**
 * Measures how long each product takes to detect each fault. All runs reuse the same sites, and
 * there is no client traffic. Each result is also logged to standard error.
 */
export async function measureDetection(plan: Plan): Promise<Values> {
  const values: Values = {};
  await withSites({ ...plan, folder: join(plan.folder, "detection") }, async (site, kind) => {
    for (const disturbance of plan.chosen) {
      if (disturbance.suits?.(site.product) === false) continue;
      for (let run = 0; run < plan.runs; run += 1) {
        await pause(SETTLE_MS + JITTER_MS * Math.random());
        await site.recovery();
        const times = (await disturbance.run(site, victimOf(site, run))) ?? {};
        process.stderr.write(`${kind}: ${JSON.stringify(times)}\n`);
        for (const name of figureNames) {
          if (times[name] === undefined) continue;
          const row = (values[name] ??= {});
          row[kind] = [...(row[kind] ?? []), Math.round(times[name])];
        }
        await site.recovery();
      }
    }
  });
  return values;
}

/**
 * Starts a site for each selected product that is installed, and calls `use` with it. The sites run
 * concurrently, since they spend most of their time waiting.
 *
 * @throws {Error} if a site does not recover. The error is thrown after all sites have been shut
 *   down.
 */
async function withSites<Result>(
  { clusters, folder: directory, hosts }: Plan,
  use: (site: Site, kind: Kind) => Promise<Result>,
): Promise<readonly Result[]> {
  const sites = await Promise.allSettled(
    KINDS.filter((kind) => clusters.includes(kind)).map(async (kind, index) => {
      const machines = machinesOn(hosts.slice(index * SITE_HOST_COUNT), join(directory, kind));
      const product = productOf(kind, machines);
      if (product === undefined) return [];
      const site = new Site(product, machines);
      try {
        await site.start();
        return [await use(site, kind)];
      } finally {
        await site.close();
      }
    }),
  );
  return sites.flatMap((site) => {
    if (site.status === "rejected") throw site.reason;
    return site.value;
  });
}

/**
 * Picks the web server to inject a fault into, in round-robin order. If the same server failed
 * every time, flap damping would take it out of rotation.
 */
function victimOf({ webs }: Site, turn: number): Machine {
  return webs[turn % webs.length] as Machine;
}

async function measure(site: Site, disturbance: FaultScenario, victim: Machine): Promise<Outcome> {
  // Add jitter so that faults start at a random phase of the health check interval.
  await pause(1_000 * Math.random());
  let extras: Extras = {};
  const routes = await withTraffic(site.routes, async () => {
    extras = (await disturbance.run(site, victim)) ?? {};
    await site.recovery();
    await pause(TRAFFIC_AFTER_RECOVERY_MS);
  });
  return { product: site.product.title, disturbance: disturbance.title, routes, extras };
}

function machinesOn(hosts: readonly TestHost[], directory: string): Machines {
  const machines = hosts.slice(0, SITE_HOST_COUNT).map((host) => new Machine(host, directory));
  const [balancer, server] = machines.slice(-2) as [Machine, Machine];
  return { webs: machines.slice(0, -2), balancer, server };
}

function productOf(kind: Kind, machines: Machines): Product | undefined {
  if (kind === "ours") return serfProduct(ourProgram(), machines);
  if (kind === "reference") {
    const reference = referenceProgram();
    return reference && serfProduct(reference, machines);
  }
  const consul = condaProgram("consul");
  return consul === undefined ? undefined : consulProduct(consul, machines);
}
