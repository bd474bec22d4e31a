/**
 * Model-based tests of the libraries' public API: random histories of overlapping calls, crashes,
 * restarts, partitions and packet loss. `application.ts` checks the outcome of each call, and
 * `commands.ts` checks the cluster against the model. The worker threads need a build.
 */
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { freePort, runCount, until, workload } from "@x/test-support";
import * as fc from "fast-check";
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { libraries, simulatedLibraries } from "../../support/libraries.ts";
import { Application, type Host, type Platform } from "./application.ts";
import {
  advance,
  type Cluster,
  hostCommands,
  lose,
  type Model,
  modelRun,
  networkCommands,
  recover,
  scaleDowns,
} from "./commands.ts";

const NAMES = ["web-1", "web-2", "db-1", "db-2"];
/** The time in which a cluster must converge once the network has recovered. */
const CONVERGENCE_MS = 180_000;
/** The time in which every member of these clusters pings every other, and so learns its kind. */
const SETTLE_MS = 20_000;
const LATENCIES = fc.constantFrom(1, 20, 100, 150);
const SEED = 1;

// The faults cause warnings, for example about events that were not sent.
beforeEach(() => void vi.spyOn(process, "emitWarning").mockReturnValue());
afterEach(() => void vi.restoreAllMocks());

/**
 * Starts a cluster, runs the commands, and checks that the cluster then recovers and closes.
 *
 * @returns the last run on each host.
 */
async function runHistory(
  platform: Platform,
  { names, hasSnapshots }: { readonly names: readonly string[]; readonly hasSnapshots: boolean },
  commands: Iterable<fc.AsyncCommand<Model, Cluster>>,
): Promise<readonly Application[]> {
  const directory = await mkdtemp(join(tmpdir(), "api-histories-"));
  const violations: string[] = [];
  const hosts = names.map((name): Host => {
    const options = hasSnapshots ? { snapshotPath: join(directory, name) } : {};
    return { name, options, delivered: new Set(), violations };
  });
  const everyRun: Application[] = [];
  const cluster: Cluster = {
    platform,
    apps: [],
    violations,
    async start(index, text) {
      const host = hosts[index] as Host;
      if (!hasSnapshots) host.delivered.clear();
      const app = await Application.start(platform, host, text);
      everyRun.push(app);
      return (cluster.apps[index] = app);
    },
  };
  const model: Model = { runs: [], hasSnapshots, isCalm: true, changedMs: 0, serial: 0 };
  try {
    for (const index of names.keys()) {
      const app = await cluster.start(index, "first");
      model.runs.push(modelRun("first", names.keys()));
      if (index > 0) void app.join(cluster.apps[0]?.member.address ?? "");
    }
    const history = [recover, ...commands, recover];
    await fc.asyncModelRun(() => ({ model, real: cluster }), history);
  } finally {
    await Promise.all(everyRun.map((app) => app.close()));
    await rm(directory, { recursive: true });
  }
  await platform.until(() => everyRun.every(({ pendingCount }) => pendingCount === 0));
  expect(violations).toEqual([]);
  return cluster.apps;
}

const [swim, serf] = simulatedLibraries;

function simulatedPlatform(
  {
    createNetwork,
    goneCode,
    joinUndoesLeave,
    optionsFor,
  }: Omit<typeof swim | typeof serf, "title">,
  latencyMs: number,
  seed?: number,
): Platform {
  const { network, start } = createNetwork(latencyMs, seed);
  // Serf sends its leave directly only once it knows that all peers are eager. Until then it relies
  // on gossip, which is too slow on a slow network if the peers are leaving too.
  const reliesOnGossip = createNetwork === serf.createNetwork && latencyMs > 20;
  return {
    goneCode,
    joinUndoesLeave,
    network,
    settleMs: { leave: reliesOnGossip ? SETTLE_MS : 0, event: SETTLE_MS },
    start: (name, text, options) => start(name, { ...optionsFor({}, text), ...options }),
    async until(condition) {
      const endMs = network.clock.nowMs() + CONVERGENCE_MS;
      while (!condition() && network.clock.nowMs() < endMs) await network.advance(500);
      expect(condition()).toBe(true);
    },
  };
}

it.each([
  { ...swim, hasSnapshots: false },
  { ...serf, hasSnapshots: false },
  { ...serf, title: "Serf with snapshots", hasSnapshots: true },
])(
  "$title keeps its guarantees in random histories with network faults",
  { timeout: 600_000 },
  async ({ hasSnapshots, ...library }) => {
    const commands = [...hostCommands(NAMES.length), ...networkCommands(NAMES.length)];
    const histories = fc.commands([...commands, fc.constant(recover)], {
      maxCommands: 24,
      size: "max",
    });
    const property = fc.property(LATENCIES, histories, async (latencyMs, all) => {
      await runHistory(simulatedPlatform(library, latencyMs), { names: NAMES, hasSnapshots }, all);
    });

    await fc.assert(property, { seed: SEED, numRuns: runCount(150) });
  },
);

/** Draws a cluster of one of these sizes, a network, and a scale-down. */
function scaleDownSituations(...sizes: number[]) {
  return fc.constantFrom(...sizes).chain((size) =>
    fc.record({
      names: fc.constant(Array.from({ length: size }, (_, index) => `web-${index}`)),
      latencyMs: LATENCIES,
      seed: fc.nat(),
      scaleDown: scaleDowns(size),
    }),
  );
}

it.each(simulatedLibraries)(
  "$title reports no failure in a scale-down, and loses no event without a report",
  { timeout: 600_000 },
  async (library) => {
    const situations = scaleDownSituations(5, 6, 8);
    const property = fc.property(situations, async ({ latencyMs, names, scaleDown, seed }) => {
      const platform = simulatedPlatform(library, latencyMs, seed);
      await runHistory(platform, { names, hasSnapshots: false }, [advance(SETTLE_MS), scaleDown]);
    });

    await fc.assert(property, { seed: SEED, numRuns: workload({ local: 6, full: 50 }) });
  },
);

it(
  "Serf rarely reports a leave as a failure with 20 % packet loss",
  { timeout: 600_000 },
  async () => {
    const numRuns = workload({ local: 25, full: 60 });
    const situations = await fc.sample(scaleDownSituations(2, 2, 3), { seed: SEED, numRuns });
    const outcomes: boolean[] = [];

    for (const { latencyMs, names, scaleDown, seed } of situations) {
      const platform = simulatedPlatform(serf, latencyMs, seed);
      const commands = [advance(SETTLE_MS), lose(0.2), scaleDown, advance(6_000)];
      const apps = await runHistory(platform, { names, hasSnapshots: false }, commands);
      const survivors = apps.filter(({ hasLeft }) => !hasLeft);
      for (const { host } of apps.filter(({ hasLeft }) => hasLeft))
        outcomes.push(survivors.some(({ failed }) => failed.has(host.name)));
    }

    // With gossip alone, the share is about a tenth.
    expect(outcomes.filter((hasFailed) => hasFailed).length / outcomes.length).toBeLessThan(0.04);
  },
);

it.each(libraries.filter(({ title }) => title.endsWith("Thread")))(
  "$title keeps its guarantees in random histories",
  { timeout: 600_000 },
  async ({ goneCode, joinUndoesLeave, optionsFor, start, title }) => {
    const names = NAMES.slice(0, 2);
    const hasSnapshots = title === "startSerfThread";
    const commands = [...hostCommands(names.length), fc.constant(recover)];
    const histories = fc.commands(commands, { maxCommands: 10, size: "max" });
    const property = fc.property(histories, async (all) => {
      const ports = new Map<string, number>();
      for (const name of names) ports.set(name, await freePort());
      // Without probes, a busy machine cannot cause a false failure.
      const protocol = { probeIntervalMs: 0, gossipIntervalMs: 20, pushPullIntervalMs: 500 };
      const platform: Platform = {
        goneCode,
        joinUndoesLeave,
        settleMs: { leave: 0, event: Infinity },
        start(name, text, options) {
          const bind = `127.0.0.1:${ports.get(name)}`;
          return start({ name, bind, ...optionsFor(protocol, text), ...options });
        },
        until,
      };
      await runHistory(platform, { names, hasSnapshots }, all);
    });

    // Real time makes a history too slow to shrink.
    const numRuns = workload({ local: 3, full: 15 });
    await fc.assert(property, { seed: SEED, numRuns, endOnFailure: true });
  },
);
