/**
 * Runs a scenario: forms the cluster, injects the faults and checks the expectations.
 *
 * All I/O is left to `main.ts`. Read next: `measurements.ts`, `report-html.ts`.
 */
import { injectFaults, smallestFailing, type Checker, type LatencyModel } from "@x/simulator";
import { Serf } from "@x/serf";
import { Cluster, type Core, swimOf } from "./cluster.ts";
import { Measurements } from "./measurements.ts";
import type { Scenario, ScenarioFault, Work } from "./scenario.ts";

/** The result of a run. */
export interface Outcome {
  readonly scenario: Scenario;
  readonly cluster: Cluster;
  readonly measurements: Measurements;
  /** The time the cluster took to form, or `undefined` if it never formed. */
  readonly formedMs: number | undefined;
  /** The time to converge after the last fault, or `undefined` if the cluster never converged. */
  readonly agreedMs: number | undefined;
  readonly virtualMs: number;
  readonly digest: string;
  /** All expectations that were not met, one line each. */
  readonly failures: readonly string[];
  readonly lastEvents: string;
}

interface RunOptions {
  /**
   * Returns the PlanetLab matrix of measured RTTs, in milliseconds. It is needed only if the
   * scenario's latency kind is `planetlab`.
   */
  readonly planetlab?: () => readonly (readonly number[])[];
  /** Called after each sample. */
  readonly progress?: (outcome: { readonly cluster: Cluster; readonly endMs: number }) => void;
  readonly replayHint?: string;
  /** Creates the invariant checkers for the run. They are called after every simulation step. */
  readonly checkers?: () => readonly Checker<Core>[];
  /**
   * Whether to end the run early once all faults have ended, all workload items have started, and
   * the cluster has stayed converged for another 10 s. Default false.
   */
  readonly endsWhenAgreed?: boolean;
}

const STABLE_MS = 10_000;
/**
 * The grace period after a fault ends. During this time, declaring one of the affected members dead
 * still does not count as a false positive.
 */
const AFTERMATH_MS = 60_000;

/**
 * Runs a scenario to completion. Runs are deterministic, so the same scenario always produces the
 * same `digest` (the hash of the simulation's timeline).
 *
 * @throws {RangeError} if the network options are invalid.
 */
export function runScenario(scenario: Scenario, options: RunOptions = {}): Outcome {
  const run = new Run(scenario, options);
  return run.play();
}

/** Shrinks a failing scenario's faults to a minimal subset that still fails. */
export function shrinkFaults(
  scenario: Scenario,
  options: RunOptions = {},
): readonly ScenarioFault[] {
  return smallestFailing(
    scenario.faults,
    (faults) => runScenario({ ...scenario, faults }, options).failures.length > 0,
  );
}

/**
 * Returns a function that gives the mean RTT between two members, identified by index, under a
 * latency model.
 */
export function meanRttMs(model: LatencyModel): (source: number, target: number) => number {
  switch (model.kind) {
    case "constant":
      return () => 2 * model.ms;
    case "uniform":
      return () => model.minMs + model.maxMs;
    case "log-normal":
      return () => 2 * model.medianMs * Math.exp(model.sigma ** 2 / 2);
    case "rtt-matrix": {
      const { rttMs } = model;
      return (source, target) => rttMs[source % rttMs.length]?.[target % rttMs.length] ?? 0;
    }
  }
}

class Run {
  readonly #scenario: Scenario;
  readonly #options: RunOptions;
  readonly #cluster: Cluster;
  readonly #measurements: Measurements;
  #endMs: number;
  #eventCount = 0;
  /** The total number of members started, which determines the next member's name. */
  #memberCount: number;

  constructor(scenario: Scenario, options: RunOptions) {
    this.#scenario = scenario;
    this.#memberCount = scenario.members;
    this.#options = options;
    const { latency, udpBlocked, ...network } = scenario.network;
    const model: LatencyModel =
      latency?.kind === "planetlab"
        ? { kind: "rtt-matrix", rttMs: options.planetlab?.() ?? [] }
        : (latency ?? { kind: "constant", ms: 1 });
    this.#measurements = new Measurements({ watch: scenario.watch, rttMs: meanRttMs(model) });
    const old = new Set(scenario.oldVersionMembers);
    this.#cluster = new Cluster({
      seed: scenario.seed,
      layer: scenario.layer,
      swim: { ...scenario.options, profile: scenario.profile },
      serf: scenario.serfOptions,
      swimOf: (name) => (old.has(name) ? { protocolVersion: 1 } : {}),
      network: { ...network, latency: model, ...(udpBlocked === true && { datagramLossRatio: 1 }) },
      onEvent: (name, event, nowMs) => {
        this.#measurements.observe(name, event, nowMs);
        if (event.kind === "query") event.respond(new Uint8Array([1]));
      },
      onReport: this.#measurements.report,
      ...(options.checkers && { checkers: options.checkers() }),
      ...(options.replayHint !== undefined && { replayHint: () => options.replayHint ?? "" }),
    });
    this.#measurements.attach(this.#cluster);
    this.#endMs = scenario.settleWithinMs + scenario.durationMs;
  }

  play(): Outcome {
    const { expect, durationMs, faults } = this.#scenario;
    const formedMs = this.#form();
    const startMs = this.#cluster.nowMs;
    this.#endMs = startMs + durationMs;
    this.#begin();
    const healedMs = startMs + lastFaultMs(faults);
    const busyMs =
      startMs + this.#scenario.workload.reduce((end, { atMs }) => Math.max(end, atMs), 0);
    let agreedMs: number | undefined;
    while (this.#cluster.nowMs < this.#endMs) {
      this.#step();
      const { nowMs, views } = this.#cluster;
      if (!views.allAgree) agreedMs = undefined;
      else if (nowMs >= healedMs) agreedMs ??= nowMs - healedMs;
      if (this.#options.endsWhenAgreed !== true || agreedMs === undefined) continue;
      if (nowMs >= Math.max(healedMs + agreedMs, busyMs) + STABLE_MS) break;
    }
    const failures = this.#checkExpectations(formedMs, agreedMs);
    const { simulation } = this.#cluster;
    if (expect.agreeWithinMs !== undefined && healedMs > this.#endMs) {
      failures.push("expect.agreeWithinMs: the last fault ends after durationMs");
    }
    return {
      scenario: this.#scenario,
      cluster: this.#cluster,
      measurements: this.#measurements,
      formedMs,
      agreedMs,
      virtualMs: simulation.nowMs,
      digest: simulation.digest(),
      failures,
      lastEvents: simulation.timeline.last(40),
    };
  }

  #form(): number | undefined {
    const { members, joinsPerSecond, settleWithinMs } = this.#scenario;
    const cluster = this.#cluster;
    cluster.add("m0");
    cluster.start(1, members, joinsPerSecond);
    const isFormed = (): boolean => cluster.views.upCount >= members && cluster.views.allAgree;
    const joinMs = (members / joinsPerSecond) * 1_000;
    while (!isFormed() && cluster.nowMs < settleWithinMs + joinMs) this.#step();
    return isFormed() ? cluster.nowMs : undefined;
  }

  #step(): void {
    const { sampleEveryMs } = this.#scenario;
    this.#cluster.simulation.runFor(sampleEveryMs);
    this.#measurements.sample();
    this.#options.progress?.({ cluster: this.#cluster, endMs: this.#endMs });
  }

  #begin(): void {
    const { faults, workload } = this.#scenario;
    const { simulation } = this.#cluster;
    for (const fault of faults) {
      simulation.after(fault.atMs, () => this.#markAffected(fault));
      // The simulator cannot create cores or access snapshots, so faults that involve a restart or
      // a snapshot are injected through `Cluster`.
      if (
        fault.kind === "crash" ||
        fault.kind === "disk" ||
        fault.kind === "move" ||
        fault.kind === "rename"
      ) {
        simulation.after(fault.atMs, () => this.#injectClusterFault(fault));
      } else {
        injectFaults(simulation, [fault]);
      }
    }
    for (const work of workload) simulation.after(work.atMs, () => this.#work(work));
  }

  /**
   * Excludes the members that a fault affects from the false positive count. The exclusion lasts
   * until `AFTERMATH_MS` after the fault ends, so that suspicions caused by the fault can expire.
   */
  #markAffected(fault: ScenarioFault): void {
    const { troubles } = this.#measurements;
    const names = this.#affectedMembers(fault);
    troubles.add(names);
    const lastsMs = "forMs" in fault ? fault.forMs : 0;
    this.#cluster.simulation.after(lastsMs + AFTERMATH_MS, () => troubles.delete(names));
  }

  #affectedMembers(fault: ScenarioFault): readonly string[] {
    const { names } = this.#cluster.simulation;
    // A disk fault never justifies declaring the member dead.
    if (fault.kind === "disk") return [];
    if ("member" in fault) return [fault.member];
    if (fault.kind === "partition") return names;
    const { from, to } = fault.kind === "impair" ? fault.rule : fault;
    return [from, to].flatMap((side) => (side === "all" ? names : side));
  }

  #injectClusterFault(
    fault: Extract<ScenarioFault, { kind: "crash" | "disk" | "move" | "rename" }>,
  ): void {
    const cluster = this.#cluster;
    const { member } = fault;
    if (!cluster.simulation.isRunning(member)) return;
    if (fault.kind === "disk") return cluster.breakDisk(member, fault.error, fault.forMs);
    if (fault.kind !== "crash") this.#measurements.gone(member);
    if (fault.kind === "rename") return cluster.rename(member, fault.to, this.#seedFor(member));
    if (fault.kind === "move") return cluster.move(member, () => this.#seedFor(member));
    cluster.crash(member, fault.scope);
    this.#measurements.crashed(member, cluster.nowMs);
    if (fault.restartAfterMs === undefined) return;
    cluster.simulation.after(fault.restartAfterMs, () => {
      this.#measurements.returned(member);
      const snapshot = fault.snapshot ?? "lost";
      cluster.restart(member, { snapshot, via: this.#seedFor(member) });
    });
  }

  #work(work: Work): void {
    const cluster = this.#cluster;
    switch (work.kind) {
      case "join": {
        for (let count = 0; count < work.count; count += 1) {
          const name = `m${this.#memberCount}`;
          this.#memberCount += 1;
          cluster.add(name);
          cluster.join(name, this.#seedFor(name));
        }
        return;
      }
      case "leave":
        if (cluster.simulation.isRunning(work.member)) this.#measurements.gone(work.member);
        return cluster.leave(work.member);
      case "tags":
        if (!cluster.simulation.isRunning(work.member)) return;
        this.#measurements.sent("tags", work.member, cluster.nowMs);
        return cluster.setTags(work.member, work.tags);
      case "event":
        return this.#sendEvents(work, work.count ?? 1);
      case "query":
        return this.#sendQuery(work.member);
    }
  }

  #sendEvents(work: Extract<Work, { kind: "event" }>, left: number): void {
    const cluster = this.#cluster;
    if (left <= 0) return;
    if (cluster.simulation.isRunning(work.member)) {
      this.#eventCount += 1;
      const name = `event-${this.#eventCount}`;
      this.#measurements.sent("event", name, cluster.nowMs);
      cluster.simulation.call(work.member, (core, nowMs) => {
        if (!(core instanceof Serf)) return;
        core.userEvent(name, new Uint8Array(work.bytes ?? 32), { coalesce: false }, nowMs);
      });
    }
    cluster.simulation.after(work.everyMs ?? 1_000, () => this.#sendEvents(work, left - 1));
  }

  #sendQuery(member: string): void {
    const cluster = this.#cluster;
    if (!cluster.simulation.isRunning(member)) return;
    const result = { asked: cluster.views.upCount, answers: 0 };
    this.#measurements.queryAnswers.push(result);
    cluster.simulation.call(member, (core, nowMs) => {
      if (!(core instanceof Serf)) return;
      const listener = {
        handleResponse: (): void => {
          result.answers += 1;
        },
      };
      core.query("who", undefined, {}, listener, nowMs);
    });
  }

  /**
   * Returns a running member other than `except` to use as a seed. It prefers one that has a peer,
   * because two new members that join only each other form a separate cluster.
   */
  #seedFor(except: string): string {
    const { simulation } = this.#cluster;
    const running = simulation.names.filter(
      (name) => name !== except && simulation.isRunning(name),
    );
    const hasPeer = (name: string): boolean => swimOf(this.#cluster.core(name)).memberCount > 1;
    return running.find(hasPeer) ?? running[0] ?? "m0";
  }

  #checkExpectations(formedMs: number | undefined, agreedMs: number | undefined): string[] {
    const { expect } = this.#scenario;
    const { falseDeaths, spreads } = this.#measurements;
    const failures: string[] = [];
    const within = (name: string, found: number | undefined, bound: number | undefined): void => {
      if (bound === undefined || (found !== undefined && found <= bound)) return;
      failures.push(
        `expect.${name}: ${found === undefined ? "never" : `${Math.round(found)} ms`}, expected at most ${bound} ms`,
      );
    };
    within("formedWithinMs", formedMs, expect.formedWithinMs);
    within("agreeWithinMs", agreedMs, expect.agreeWithinMs);
    for (const { about, audience, delaysMs, kind } of spreads) {
      if (kind === "crash") {
        const lastMs = delaysMs.length >= audience ? delaysMs.at(-1) : undefined;
        within(`detectedWithinMs (${about})`, lastMs, expect.detectedWithinMs);
      }
      const reach = delaysMs.length / Math.max(1, audience);
      if (kind === "event" && reach < (expect.eventReachAtLeast ?? 0)) {
        failures.push(
          `expect.eventReachAtLeast: ${about} reached ${reach.toFixed(3)} of the members`,
        );
      }
    }
    if (falseDeaths > (expect.falseDeathsAtMost ?? Infinity)) {
      failures.push(`expect.falseDeathsAtMost: ${falseDeaths}`);
    }
    return failures;
  }
}

function lastFaultMs(faults: readonly ScenarioFault[]): number {
  const ends = faults.map((fault) => {
    if (fault.kind === "crash") return fault.atMs + (fault.restartAfterMs ?? 0);
    return fault.atMs + ("forMs" in fault ? fault.forMs : 0);
  });
  return Math.max(0, ...ends);
}
