/**
 * A simulated cluster whose invariants are checked after every step.
 *
 * `cluster.ts` provides the members, and `@x/simulator` provides the network and its faults. This
 * file adds the invariant checkers and a snapshot for each member.
 */
import type { FaultTarget, LinkRule, Outage } from "@x/simulator";
import type { SerfEvent } from "@x/serf";
import type { SnapshotRecorder } from "../../src/serf-context.ts";
import { monotonicClocks } from "../simulation/checkers/monotonic-clocks.ts";
import { CoalescersLoseNothing } from "../simulation/checkers/coalescers-lose-nothing.ts";
import { DeliveredOnce } from "../simulation/checkers/delivered-once.ts";
import { LeftIsNotFailed } from "../simulation/checkers/left-is-not-failed.ts";
import { MemberListFromEvents } from "../simulation/checkers/member-list-from-events.ts";
import { limitsHold } from "../simulation/checkers/limits-hold.ts";
import {
  CLOCK_WRITTEN_EVERY_MS,
  snapshotDifferences,
} from "../simulation/checkers/snapshot-round-trip.ts";
import { noLostTimers } from "../simulation/checkers/no-lost-timers.ts";
import { Cluster, type ClusterSetup } from "./cluster.ts";
import { MemorySnapshot } from "./memory-snapshot.ts";

/** The checkers and snapshots of one cluster. */
class ClusterCheckers {
  readonly deliveredOnce: DeliveredOnce = new DeliveredOnce();
  readonly leftIsNotFailed: LeftIsNotFailed = new LeftIsNotFailed();
  readonly coalescers: CoalescersLoseNothing = new CoalescersLoseNothing();
  readonly lists: MemberListFromEvents = new MemberListFromEvents();
  readonly snapshots = new Map<string, MemorySnapshot>();
  hasDrifted = false;

  snapshotOf(name: string): MemorySnapshot {
    const snapshot = this.snapshots.get(name) ?? new MemorySnapshot();
    this.snapshots.set(name, snapshot);
    return snapshot;
  }

  /**
   * Opens a member's snapshot for writing. The snapshot sees each event before it is coalesced, so
   * the recorder also passes the event to the `CoalescersLoseNothing` checker.
   */
  openSnapshot(name: string): SnapshotRecorder {
    const port = this.snapshotOf(name).open();
    return {
      ...port,
      record: (event, memberTime) => {
        if (!(event.kind === "query" && !("name" in event))) {
          this.coalescers.happened(name, event as SerfEvent);
        }
        port.record(event, memberTime);
      },
    };
  }

  hear(name: string, event: SerfEvent): void {
    this.deliveredOnce.hear(name, event);
    this.leftIsNotFailed.hear(name, event);
    this.coalescers.hear(name, event);
    this.lists.hear(name, event);
  }
}

export class WatchedCluster extends Cluster implements FaultTarget {
  readonly #checkers: ClusterCheckers;

  constructor(setup: ClusterSetup, checkers: ClusterCheckers = new ClusterCheckers()) {
    super({
      ...setup,
      checkers: [
        monotonicClocks(),
        limitsHold(),
        noLostTimers(() => checkers.hasDrifted),
        checkers.deliveredOnce,
        checkers.leftIsNotFailed,
      ],
      environmentOf: (name) => ({ snapshot: checkers.openSnapshot(name) }),
      onEvent: (name, event) => checkers.hear(name, event),
    });
    this.#checkers = checkers;
  }

  get nowMs(): number {
    return this.simulation.nowMs;
  }

  /** How many deliveries (of events and queries) and how many leaves the checkers have observed. */
  get eventCounts(): { readonly deliveries: number; readonly departures: number } {
    const { deliveredOnce, leftIsNotFailed } = this.#checkers;
    return { deliveries: deliveredOnce.deliveryCount, departures: leftIsNotFailed.departureCount };
  }

  runFor(durationMs: number): void {
    this.simulation.runFor(durationMs);
  }

  /** Runs until the predicate holds, and returns the elapsed virtual time in milliseconds. */
  runUntil(
    predicate: (cluster: this) => boolean,
    { withinMs = 60_000 }: { readonly withinMs?: number } = {},
  ): number {
    const named = { [predicate.name]: () => predicate(this) }[predicate.name];
    return this.simulation.runUntil(named ?? (() => predicate(this)), { withinMs });
  }

  after(delayMs: number, action: () => void): void {
    this.simulation.after(delayMs, action);
  }

  isRunning(name: string): boolean {
    return this.simulation.isRunning(name);
  }

  partition(groups: readonly (readonly string[])[]): Outage {
    return this.simulation.partition(groups);
  }

  impair(rule: LinkRule): Outage {
    return this.simulation.impair(rule);
  }

  pause(name: string): Outage {
    return this.simulation.pause(name);
  }

  slowDown(name: string, serviceMs: number): Outage {
    return this.simulation.slowDown(name, serviceMs);
  }

  drift(name: string, rate: number): Outage {
    this.#checkers.hasDrifted = true;
    return this.simulation.drift(name, rate);
  }

  crash(name: string, scope: "process" | "machine" = "process"): void {
    this.simulation.crash(name, scope);
  }

  /** Restarts a member from its snapshot. */
  override restart(name: string): void {
    this.#checkers.leftIsNotFailed.restarted(name);
    this.#checkers.coalescers.restarted(name);
    this.#checkers.lists.restarted(name);
    super.restart(name, { recovered: this.#checkers.snapshotOf(name).recover() });
  }

  /**
   * Lists violations of the invariants that hold only once the cluster has settled: events lost in
   * a coalescer, member changes without an event, and state missing from a snapshot. It first runs
   * the simulation until the snapshots have recorded the current Lamport clocks.
   */
  quietProblems(): readonly string[] {
    const living = this.running().filter((name) => this.core(name).state !== "shutdown");
    const times = living.map((name) => this.core(name).lamportTimes.member);
    this.runFor(CLOCK_WRITTEN_EVERY_MS + 1);
    return living.flatMap((name, index) => {
      const recovered = this.#checkers.snapshotOf(name).recover();
      const problems = [
        ...this.#checkers.coalescers.missing(name),
        ...this.#checkers.lists.differences(this.core(name)),
        ...snapshotDifferences(this.core(name), recovered, times[index] ?? 0n),
      ];
      return problems.map((problem) => `${name}: ${problem}`);
    });
  }
}

/** Creates a cluster of unconnected members. Call `form()` to join them. */
export function simulateCluster(setup: ClusterSetup): WatchedCluster {
  return new WatchedCluster(setup);
}

/** Returns whether every running member lists exactly the running members as alive. */
export function converged(cluster: Cluster): boolean {
  return cluster.agreesOn(cluster.running());
}
