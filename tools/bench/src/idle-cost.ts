/**
 * Measures the CPU time and traffic of idle agents at the probe interval given as the argument.
 *
 * Run it in a separate network namespace, because it counts all traffic in the namespace. See
 * `docs/internals/benchmarks/probe-intervals.md` for the command.
 */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import { ourProgram } from "@x/test-support/programs";
import { BenchCluster } from "./bench-cluster.ts";
import { cpuMs, networkCounters } from "./resource-usage.ts";
import { summarize } from "./statistics.ts";

const MEMBER_COUNT = 6;
/**
 * The wait before sampling starts. Agents keep sending anti-entropy digests for a minute after the
 * last change, and these must not count as idle traffic.
 */
const WARM_UP_MS = 90_000;
/**
 * The length of a sample. It equals the push/pull interval, so that each sample includes one
 * push/pull per agent.
 */
const SAMPLE_MS = 30_000;
const SAMPLE_COUNT = 20;

async function measure({ members }: BenchCluster): Promise<void> {
  const counters = Object.entries({
    "CPU time (ms)": () => members.reduce((sum, { agent }) => sum + cpuMs(agent.pid), 0),
    "UDP packets": () => networkCounters().datagrams,
    "traffic (kB)": () => networkCounters().octets / 1_000,
  });
  await setTimeout(WARM_UP_MS);
  const lines = counters.map(async ([title, read]) => {
    const rates: number[] = [];
    while (rates.length < SAMPLE_COUNT) {
      const before = read();
      await setTimeout(SAMPLE_MS);
      rates.push(((read() - before) / MEMBER_COUNT) * (60_000 / SAMPLE_MS));
    }
    const { median, min, max } = summarize(rates);
    return `${title} per agent per minute: ${median.toFixed(0)} (${min.toFixed(0)}–${max.toFixed(0)})\n`;
  });
  process.stdout.write((await Promise.all(lines)).join(""));
}

const directory = mkdtempSync(join(tmpdir(), "idle-cost-"));
try {
  const file = join(directory, "agent.json");
  writeFileSync(file, JSON.stringify({ probe_interval: process.argv[2] ?? "1s" }));
  const flags = [`-config-file=${file}`];
  await BenchCluster.during({ program: ourProgram(), memberCount: MEMBER_COUNT, flags }, measure);
} finally {
  rmSync(directory, { recursive: true, force: true });
}
