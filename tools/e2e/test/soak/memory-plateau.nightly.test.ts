/**
 * A soak test that measures unmodified processes from outside, and so also finds leaks of native
 * memory. It needs Linux and a build. Set `SERF_OURS` to measure a standalone binary.
 *
 * An encrypted cluster and its consumers get a burst of mixed load every 30 seconds. The lowest
 * usage after each burst forms a series, which must reach a plateau.
 *
 * `SOAK_MINUTES` sets the duration, which is an hour by default. `SOAK_LOG` names a file that
 * receives each sample as a line of JSON.
 */
import { appendFileSync } from "node:fs";
import { setTimeout as delay } from "node:timers/promises";
import { expect, it, onTestFailed, onTestFinished } from "vitest";
import { runBurst } from "./burst.ts";
import { Deployment } from "./deployment.ts";
import { type KernelUsage, kernelUsage } from "./kernel-usage.ts";
import { MINIMUM_LENGTH, TOLERANCES, trendOf } from "./plateau.ts";

const MINUTES = Number(process.env["SOAK_MINUTES"] || 60);
const LOG_FILE = process.env["SOAK_LOG"];
const PERIOD_MS = 30_000;
/** The processes rest for at least this long, even if a slow burst has used up the period. */
const MINIMUM_REST_MS = 10_000;
const SAMPLE_INTERVAL_MS = 1_000;
const BURST_COUNT = Math.ceil((MINUTES * 60_000) / PERIOD_MS);
const RESOURCES = Object.keys(TOLERANCES) as (keyof KernelUsage)[];

interface Subject {
  readonly name: string;
  readonly pid: number;
  /** The lowest usage after each burst. */
  readonly troughs: KernelUsage[];
}

/** Samples the processes while they rest, and records the lowest usage of each. */
async function recordRest(subjects: readonly Subject[], untilMs: number): Promise<void> {
  const rests = subjects.map((subject) => ({ subject, samples: [kernelUsage(subject.pid)] }));
  while (performance.now() < untilMs) {
    await delay(SAMPLE_INTERVAL_MS);
    for (const { subject, samples } of rests) samples.push(kernelUsage(subject.pid));
  }
  for (const { subject, samples } of rests) {
    const { name, troughs } = subject;
    const lowest = (resource: keyof KernelUsage): number =>
      Number(Math.min(...samples.map((sample) => sample[resource])).toFixed(2));
    const trough = {
      privateMiB: lowest("privateMiB"),
      rssMiB: lowest("rssMiB"),
      descriptors: lowest("descriptors"),
      threads: lowest("threads"),
    };
    const burst = troughs.push(trough);
    const peakPrivateMiB = Math.ceil(Math.max(...samples.map((sample) => sample.privateMiB)));
    const line = JSON.stringify({ burst, name, ...trough, peakPrivateMiB });
    if (LOG_FILE) appendFileSync(LOG_FILE, `${line}\n`);
  }
}

it(
  "reaches a plateau under repeated bursts, reloads and member churn",
  { timeout: 3 * BURST_COUNT * PERIOD_MS },
  async () => {
    expect(BURST_COUNT, "SOAK_MINUTES must be at least 5").toBeGreaterThan(MINIMUM_LENGTH);
    const deployment = new Deployment({ hasProbes: false });
    onTestFinished(() => deployment.close());
    await deployment.start(["ui", "dns", "render"]);
    const peer = await deployment.startPeer("peer");
    onTestFailed(() => {
      for (const { name, output } of deployment.processes) console.error(`${name}:\n${output}`);
      console.error(`peer:\n${peer.output.slice(-4_000)}`);
    });
    const subjects = [...deployment.processes, { name: peer.node, pid: peer.pid }].map(
      ({ name, pid }): Subject => ({ name, pid, troughs: [] }),
    );

    for (let burst = 1; burst <= BURST_COUNT; burst += 1) {
      const periodEndMs = performance.now() + PERIOD_MS;
      await runBurst(deployment, peer, `burst-${String(burst).padStart(5, "0")}`);
      await recordRest(subjects, Math.max(periodEndMs, performance.now() + MINIMUM_REST_MS));
    }

    const trends = subjects.flatMap(({ name, troughs }) =>
      RESOURCES.map((resource) => {
        const series = troughs.map((trough) => trough[resource]);
        return { name, resource, ...trendOf(series, TOLERANCES[resource]) };
      }),
    );
    console.table(trends);
    expect(trends.filter(({ hasPlateau }) => !hasPlateau)).toEqual([]);
  },
);
