/**
 * `npm run sim tuning`: simulates failure detection at several probe intervals, and prints the
 * results for `docs/guides/failure-detection.md` and `docs/internals/benchmarks/probe-intervals.md`,
 * which also describes the method.
 */
import { stdout } from "node:process";
import { table } from "@x/bench/update-docs";
import { summarize } from "@x/bench/statistics";
import type { Cluster } from "./cluster.ts";
import { formAtOnce } from "./formed-at-once.ts";

const INTERVALS_MS = [1_000, 500, 200];
const MEMBER_COUNT = 6;
const VICTIM = "m1";
const RUN_COUNT = 100;
const LOSS_RUN_COUNT = 20;
const STEP_MS = 100;

/**
 * One trial on a new cluster. The cluster first runs for a random time, so that the fault occurs at
 * a random point in the probe cycle.
 */
class Run {
  /**
   * The suspicions that have occurred, each stored as a member name and incarnation. A suspicion
   * that several members see therefore counts only once.
   */
  readonly suspicions = new Set<string>();
  readonly failures = new Set<string>();
  readonly #cluster: Cluster;
  #failureEventCount = 0;

  constructor(probeIntervalMs: number, seed: number) {
    this.#cluster = formAtOnce(MEMBER_COUNT, {
      seed,
      layer: "swim",
      swim: { probeIntervalMs, probeTimeoutMs: probeIntervalMs / 2, compress: false },
      digest: false,
      onEvent: (_observer, event) => {
        if (!("member" in event)) return;
        const key = `${event.member.name} ${event.member.incarnation}`;
        if (event.kind === "member-suspected") this.suspicions.add(key);
        if (event.kind !== "member-left") return;
        this.failures.add(key);
        this.#failureEventCount += 1;
      },
    });
    const { simulation } = this.#cluster;
    const phase = simulation.randomFor("phase").toFunction()();
    simulation.runFor(phase * (MEMBER_COUNT - 1) * probeIntervalMs);
  }

  /**
   * Crashes the member `VICTIM`, and returns the time in milliseconds until every other member has
   * marked it as failed.
   */
  crash(scope: "process" | "machine"): number {
    this.#cluster.crash(VICTIM, scope);
    const isKnown = (): boolean => this.#failureEventCount >= MEMBER_COUNT - 1;
    return this.#cluster.simulation.runUntil(isKnown, { withinMs: 60_000 });
  }

  survives(absence: "pause" | "restart", durationMs: number): boolean {
    const { simulation } = this.#cluster;
    if (absence === "pause") simulation.pause(VICTIM).forMs(durationMs);
    else this.#cluster.crash(VICTIM);
    simulation.runFor(durationMs);
    if (absence === "restart") this.#cluster.restart(VICTIM, { snapshot: "lost", via: "m0" });
    simulation.runFor(2_000);
    return this.failures.size === 0;
  }

  losePackets(): this {
    this.#cluster.simulation.impair({ from: "all", to: "all", lossRatio: 0.2 });
    this.#cluster.simulation.runFor(300_000);
    return this;
  }
}

function medianAndRange(values: readonly number[], digits: number, unit = ""): string {
  const { median, min, max } = summarize(values);
  return `${median.toFixed(digits)}${unit} (${min.toFixed(digits)}–${max.toFixed(digits)})`;
}

function measure(intervalMs: number): Record<string, string> {
  const seeds = Array.from({ length: RUN_COUNT }, (_, index) => index + 1);
  const start = (seed: number): Run => new Run(intervalMs, seed);
  const seconds = (times: number[]): string =>
    medianAndRange(
      times.map((ms) => ms / 1_000),
      1,
      " s",
    );
  // Finds the longest pause or restart that no run reports as a failure. It cannot be longer than
  // the fastest failure detection, so the search starts at that time and counts down.
  const tolerated = (absence: "pause" | "restart", detectionTimes: number[]): string => {
    let ms = Math.floor(Math.min(...detectionTimes) / STEP_MS) * STEP_MS;
    while (!seeds.every((seed) => start(seed).survives(absence, ms))) ms -= STEP_MS;
    return `${(ms / 1_000).toFixed(1)} s`;
  };
  const killed = seeds.map((seed) => start(seed).crash("process"));
  const dead = seeds.map((seed) => start(seed).crash("machine"));
  const failedByPause = (ms: number): string =>
    `${seeds.filter((seed) => !start(seed).survives("pause", ms)).length} of ${RUN_COUNT}`;
  const lossy = seeds.slice(0, LOSS_RUN_COUNT).map((seed) => start(seed).losePackets());
  return {
    "Time to detect a killed agent": seconds(killed),
    "Time to detect a dead machine": seconds(dead),
    "Longest pause tolerated in every run": tolerated("pause", dead),
    "Longest restart tolerated in every run": tolerated("restart", killed),
    "Runs in which a 1.2 s pause caused a failure": failedByPause(1_200),
    "False suspicions in 5 minutes at 20 % packet loss": medianAndRange(
      lossy.map((run) => run.suspicions.size),
      0,
    ),
    "False failures in 5 minutes at 20 % packet loss": medianAndRange(
      lossy.map((run) => run.failures.size),
      0,
    ),
  };
}

export function tuningCommand(): number {
  const columns = INTERVALS_MS.map(measure);
  const rows = Object.keys(columns[0] ?? {}).map((title) => [
    title,
    ...columns.map((column) => column[title] ?? ""),
  ]);
  stdout.write(`${table([["probe_interval", ...INTERVALS_MS.map((ms) => `${ms}ms`)], ...rows])}\n`);
  return 0;
}
