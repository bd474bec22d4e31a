/**
 * `npm run bench faults`: fault injection benchmarks with real processes in network namespaces.
 *
 * `--table members`: injects the same faults into our agents, HashiCorp Serf and a mixed cluster.
 * `--results FILE` saves the results and skips measurements that the file already contains, so an
 * interrupted run can resume. `--anew` repeats the selected measurements.
 *
 * `--table services`: injects faults into a load-balanced website and counts the failed requests.
 * It compares our agents, HashiCorp Serf combined with `serf check`, and Consul if that is
 * installed (see tools/e2e/conda-forge.yml).
 *
 * `--table detection`: measures how long the same products take to detect a fault, over 20 runs by
 * default.
 *
 * `--write` puts the `services` and `detection` tables into
 * docs/internals/benchmarks/fault-injection.md. It also saves the detection times in
 * docs/internals/benchmarks/fault-injection.json, and updates the README's table.
 *
 *     npm run bench faults -- --members 24 --only killed,loss-20 --clusters ours,mixed --seed 7
 *     npm run bench faults -- --table services --only service-killed,drain --clusters ours,consul --runs 3
 */
import { execFileSync, spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { consulVersion, currentConditions, requireIdleMachine } from "@x/bench/run-conditions";
import { DETECTION_RUNS_MIN, sectionRows } from "@x/bench/metric-definitions";
import { machine, today, writeBlocks } from "@x/bench/update-docs";
import { serviceDetectionTable, writePages } from "@x/bench/report";
import { writeResults as writeBenchResults } from "@x/bench/results";
import { ourProgram, type Program, referenceProgram } from "@x/test-support/programs";
import { SeededRandom } from "@x/simulator";
import { FaultCluster, pause } from "./cluster.ts";
import { disturbances } from "./fault-injection/injected-faults.ts";
import {
  measureDetection,
  measureRequests,
  SITES_HOST_COUNT,
} from "./fault-injection/fault-injection.ts";
import { requestTable } from "./fault-injection/request-table.ts";
import { countOf, type FaultResults, readResults, writeResults } from "./fault-results.ts";
import { faultTable } from "./fault-table.ts";
import { type Fault, faults } from "./faults.ts";
import { measure } from "./measure.ts";
import { FaultMember } from "./member.ts";
import { createHosts } from "./namespace-network.ts";

const { values: options } = parseArgs({
  options: {
    members: { type: "string", default: "24" },
    table: { type: "string", default: "members,services" },
    only: { type: "string" },
    clusters: { type: "string", default: "ours,reference,mixed,consul" },
    seed: { type: "string", default: "1" },
    runs: { type: "string" },
    results: { type: "string" },
    anew: { type: "boolean", default: false },
    write: { type: "boolean", default: false },
  },
});

if (process.env["SERF_FAULTS_INSIDE"] === undefined) {
  // Re-execute in new network and mount namespaces, which are cleaned up on exit.
  const args = [
    "--net",
    "--mount",
    process.execPath,
    ...process.execArgv,
    ...process.argv.slice(1),
  ];
  const env = { ...process.env, SERF_FAULTS_INSIDE: "yes" };
  const { status, error } = spawnSync("unshare", args, { stdio: "inherit", env });
  if (error) throw error;
  process.exit(status ?? 1);
}

/** Time for the join broadcasts of a new cluster to subside before measuring. */
const settleMs = 10_000;

const memberCount = Number(options.members);
const runs = Number(options.runs ?? 1);
const clusters = options.clusters.split(",");
const chosen = rowsOf("members", faults);
const chosenDisturbances = rowsOf("services", disturbances);
const timed = disturbances.filter(({ name }) =>
  sectionRows("services").some((row) => row === name),
);
const chosenTimed = rowsOf("detection", timed);
const logDirectory = mkdtempSync(join(tmpdir(), "faults-"));
if (
  !(memberCount >= 12 && memberCount <= 200) ||
  chosen.length + chosenDisturbances.length + chosenTimed.length === 0
) {
  const names = [...faults, ...disturbances].map(({ name }) => name).join();
  throw new Error(
    `--members is 12 to 200, --table members, services or detection, --only some of ${names}`,
  );
}
// Read Consul's version before measuring, so that `--write` fails early if Consul is not installed.
const consul = options.write ? consulVersion() : undefined;
if (options.write) await requireIdleMachine();
const ours = ourProgram();
const reference = referenceProgram();
let results = earlierResults();
const hosts = createHosts(Math.max(memberCount, 2 * SITES_HOST_COUNT));
for (let run = 1; run <= runs; run += 1) {
  for (const kind of clusters.filter((each) => each !== "consul")) {
    const missing = chosen.filter(({ name }) => countOf(results, kind, name) < run);
    if (missing.length > 0)
      await measureCluster(kind, missing, join(logDirectory, `${kind}-${run}`));
  }
}
if (chosen.length > 0) console.log(`${faultTable(faults, results).join("\n")}\n`);
if (chosenDisturbances.length > 0) await reportRequests();
if (chosenTimed.length > 0) await reportDetection();
console.log(`Logs of all members: ${logDirectory}`);
for (const host of hosts) host.close();
process.exit(0);

async function reportRequests(): Promise<void> {
  const outcomes = await measureRequests({
    hosts,
    clusters,
    chosen: chosenDisturbances,
    runs,
    folder: logDirectory,
  });
  console.log(`${requestTable(outcomes).join("\n")}\n\n${results.machine}\n`);
  if (consul === undefined) return;
  // Omit the time of the last failed request for these faults. It would amount to a detection time
  // taken from a single run, and published detection times must be medians of many runs.
  const untimed = disturbances
    .filter((each) => timed.includes(each) || ["seed-killed", "link-down"].includes(each.name))
    .map(({ title }) => title);
  const source = `Measured on ${today()} against Consul ${consul}, on ${results.machine}.`;
  const requests = [...requestTable(outcomes, untimed), "", source].join("\n");
  await writeBlocks("docs/internals/benchmarks/fault-injection.md", { requests });
}

async function reportDetection(): Promise<void> {
  const conditions = consul && { ...(await currentConditions(programOf("reference", 0))), consul };
  // Faults of services and of machines get separate sites, which halves the running time.
  const parts = ["services", "machines"].map((part, index) =>
    measureDetection({
      hosts: hosts.slice(index * SITES_HOST_COUNT),
      clusters,
      chosen: chosenTimed.filter(({ name }) => name.startsWith("service-") === (index === 0)),
      folder: join(logDirectory, part),
      runs: Number(options.runs ?? DETECTION_RUNS_MIN),
    }),
  );
  // Let all sites shut down before an error ends the process.
  await Promise.allSettled(parts);
  const [ofServices, ofMachines] = await Promise.all(parts);
  const values = { ...ofServices, ...ofMachines };
  console.log(`${serviceDetectionTable(values)}\n`);
  if (!conditions) return;
  await requireIdleMachine();
  writeBenchResults("fault-injection", { ...conditions, values });
  await writePages();
}

/** Filters a table's rows according to `--table` and `--only`. */
function rowsOf<Row extends { readonly name: string }>(table: string, rows: readonly Row[]): Row[] {
  if (!options.table.split(",").includes(table)) return [];
  return rows.filter(({ name }) => options.only?.split(",").includes(name) ?? true);
}

function earlierResults(): FaultResults {
  const earlier = readResults(options.results);
  if (earlier !== undefined && earlier.memberCount !== memberCount) {
    throw new Error(
      `${options.results} is about ${earlier.memberCount} members, not ${memberCount}`,
    );
  }
  const isRerun = (cluster: string, fault: string): boolean =>
    options.anew && clusters.includes(cluster) && chosen.some(({ name }) => name === fault);
  const kept = earlier?.measured.filter(({ cluster, fault }) => !isRerun(cluster, fault)) ?? [];
  return { machine: machine(), memberCount, measured: kept };
}

/** Selects a member's Serf implementation. Mixed clusters alternate between the two. */
function programOf(kind: string, index: number): Program {
  if (kind === "ours" || (kind === "mixed" && index % 2 === 0)) return ours;
  if (reference === undefined) throw new Error("install HashiCorp Serf: apt-get install serf");
  return reference;
}

async function measureCluster(
  kind: string,
  missing: readonly Fault[],
  clusterDirectory: string,
): Promise<void> {
  const disk = join(clusterDirectory, "disk");
  mkdirSync(disk, { recursive: true });
  execFileSync("mount", ["-t", "tmpfs", "-o", "size=64m", "tmpfs", disk]);
  const cluster = new FaultCluster(
    hosts
      .slice(0, memberCount)
      .map(
        (host, index) =>
          new FaultMember(`member-${index + 1}`, host, programOf(kind, index), clusterDirectory),
      ),
  );
  try {
    await Promise.all(cluster.members.map((member) => member.start()));
    const first = hosts[0]?.address ?? "";
    for (const member of cluster.members.slice(1)) await member.join(first);
    await cluster.agreement();
    await pause(settleMs);
    for (const fault of missing) {
      process.stderr.write(`${kind}: ${fault.title}\n`);
      // Seed a separate generator for each fault, so that every cluster gets an identical fault.
      const random = new SeededRandom(Number(options.seed)).fork(fault.name);
      const figures = await measure(cluster, fault, () => random.unit());
      process.stderr.write(`  ${JSON.stringify(figures)}\n`);
      const date = new Date().toISOString().slice(0, 10);
      const measured = [...results.measured, { cluster: kind, fault: fault.name, date, figures }];
      results = { ...results, measured };
      if (options.results !== undefined) writeResults(options.results, results);
    }
  } finally {
    await Promise.all(cluster.members.map((member) => member.kill()));
    for (const host of hosts) host.drop([]);
  }
}
