/** Runs `join` calls one after the other. Source: Serf specification §6.2. */
import type { JoinOutcome, JoinTarget } from "@x/swim";
import { SerfError } from "../errors.ts";
import type { LocalSession } from "../events/local-session.ts";
import type { Membership } from "../members/membership.ts";
import type { SerfContext } from "../serf-context.ts";
import { UnreachableSeeds } from "./unreachable-seeds.ts";
import { TargetClusterDetector } from "./target-cluster-detector.ts";

/** How many calls may wait. */
const WAITING_LIMIT = 1_024;

interface WaitingJoin {
  readonly targets: readonly JoinTarget[];
  readonly ignoresOldEvents: boolean;
  readonly isPolled: boolean;
  readonly settled: (outcome: JoinOutcome) => void;
}

/** What happens to the user events in a state that comes with a join. */
export type OldEventPolicy =
  | "deliver"
  /** The caller of the join has asked for the old events too. */
  | "replay"
  /** A new member: nothing from before this state is ever delivered. */
  | "skip-all"
  /** Two clusters meet. Their clocks differ, so times say nothing: only the events in this state are skipped. */
  | "skip-listed"
  /**
   * A member joins its own cluster again. The state may have events of a cluster that has merged with ours, so
   * none is taken from it. Those that this member has missed come as in any other case.
   */
  | "leave-out";

/** The running join, and those that wait for it. */
export class JoinQueue {
  /** Addresses that have not answered yet. */
  readonly seeds: UnreachableSeeds;
  readonly targetCluster: TargetClusterDetector;
  readonly #context: SerfContext;
  readonly #membership: Membership;
  readonly #waiting: WaitingJoin[] = [];
  #current: WaitingJoin | undefined;
  /** What this member knew when the current join began. */
  #before = { memberCount: 0, failed: new Set<string>() };
  /** Whether a join has ended in a cluster. */
  #hasJoined = false;
  /** A join without old events has found nobody. The wish holds for the first member that is met. */
  #stillIgnoresOldEvents = false;

  constructor(context: SerfContext, membership: Membership, localSession: LocalSession) {
    this.#context = context;
    this.#membership = membership;
    this.seeds = new UnreachableSeeds(context, membership);
    this.targetCluster = new TargetClusterDetector(context, localSession);
  }

  /**
   * Decides about a state that has come with a join, after its members were merged.
   *
   * Deviation: the reference skips all older events at every join. A member that joins its own cluster again
   * then loses those that it has missed, or that are still on their way.
   *
   * @param listed - the members in the state, by name.
   */
  takeOldEvents(listed: Iterable<readonly [name: string, ...unknown[]]>): OldEventPolicy {
    const { size } = this.#context.registry;
    const isIgnoring = this.#current?.ignoresOldEvents ?? this.#stillIgnoresOldEvents;
    if (size > 1) this.#stillIgnoresOldEvents = false;
    if (!isIgnoring) {
      if (this.#current !== undefined) return "replay";
      return this.#membership.isReconnecting ? "leave-out" : "deliver";
    }
    const { failed, memberCount } = this.#before;
    if (!this.#hasJoined || memberCount <= 1) return "skip-all";
    const isOwnCluster = size <= memberCount || [...listed].some(([name]) => failed.has(name));
    return isOwnCluster ? "leave-out" : "skip-listed";
  }

  /** @throws {SerfError} `not-alive`. */
  join(
    targets: readonly JoinTarget[],
    options: { readonly ignoreOldEvents: boolean; readonly isPolled?: boolean },
    nowMs: number,
    settled: (outcome: JoinOutcome) => void,
  ): void {
    if (this.#context.state !== "alive") {
      throw new SerfError("not-alive", "Serf can't Join after Leave or Shutdown");
    }
    if (this.#waiting.length >= WAITING_LIMIT) {
      throw new SerfError("join-failed", `${WAITING_LIMIT} joins are already pending`);
    }
    const { ignoreOldEvents, isPolled = false } = options;
    this.#waiting.push({ targets, ignoresOldEvents: ignoreOldEvents, isPolled, settled });
    if (this.#current === undefined) this.#startNext(nowMs);
  }

  #startNext(nowMs: number): void {
    const join = this.#waiting.shift();
    this.#current = join;
    if (join === undefined) return;
    if (this.#context.state === "shutdown") {
      // A shutdown ends the running join, and those behind it cannot begin.
      join.settled({ joinedCount: 0, failures: [] });
      return this.#startNext(nowMs);
    }
    const { registry } = this.#context;
    this.#before = {
      memberCount: registry.size,
      failed: new Set([...registry.failed].map(({ name }) => name)),
    };
    this.targetCluster.noteTargets(join.targets);
    this.#context.swim.join(join.targets, nowMs, (outcome) => {
      const { clocks, state } = this.#context;
      this.#hasJoined ||= outcome.joinedCount > 0 && registry.size > 1;
      this.#stillIgnoresOldEvents = join.ignoresOldEvents && registry.size <= 1;
      if (!join.isPolled) this.seeds.noteJoinOutcome(join.targets, outcome, this.#context.nowMs);
      if (outcome.joinedCount > 0 && state === "alive") {
        this.#membership.announce(clocks.member.time, this.#context.nowMs);
      }
      this.targetCluster.noteOutcome(join.targets, outcome, this.#context.nowMs);
      this.#current = undefined;
      join.settled(outcome);
      if (this.#current === undefined) this.#startNext(this.#context.nowMs);
    });
  }
}
