/** Serialises `join` calls, like `joinLock` in HashiCorp Serf. Source: Serf specification §6.2. */
import type { JoinOutcome, JoinTarget } from "@x/swim";
import { SerfError } from "../errors.ts";
import type { LocalSession } from "../events/local-session.ts";
import type { Membership } from "../members/membership.ts";
import type { SerfContext } from "../serf-context.ts";
import { UnreachableSeeds } from "./unreachable-seeds.ts";
import { TargetClusterDetector } from "./target-cluster-detector.ts";

/** The maximum number of `join` calls that may be queued. */
const WAITING_LIMIT = 1_024;

interface WaitingJoin {
  readonly targets: readonly JoinTarget[];
  readonly ignoresOldEvents: boolean;
  readonly isPolled: boolean;
  readonly settled: (outcome: JoinOutcome) => void;
}

/** How to handle the past user events contained in a join's push/pull state. */
export type OldEventPolicy =
  | "deliver"
  /** For a join whose caller has asked for past events: deliver them, however old they are. */
  | "replay"
  /**
   * For a new member: never deliver an event that was sent before the join, even if it arrives
   * later by gossip.
   */
  | "skip-all"
  /**
   * For a cluster merge: skip only the events listed in the push/pull state. Other old events
   * cannot be recognised by their Lamport time, because the two clusters' clocks are unrelated.
   */
  | "skip-listed"
  /**
   * For a member that rejoins its own cluster: neither deliver nor record the events in the
   * push/pull state. They may be the history of another cluster that merged in while this member
   * was away. Any events that this member really missed arrive by anti-entropy or a later
   * push/pull.
   */
  | "leave-out";

/** Runs joins one at a time, in FIFO order. */
export class JoinQueue {
  /** The seeds that did not respond to an otherwise successful join and are being retried. */
  readonly seeds: UnreachableSeeds;
  readonly targetCluster: TargetClusterDetector;
  readonly #context: SerfContext;
  readonly #membership: Membership;
  readonly #waiting: WaitingJoin[] = [];
  #current: WaitingJoin | undefined;
  /**
   * The number of known members and the names of the failed members when the current join began.
   */
  #before = { memberCount: 0, failed: new Set<string>() };
  /** Whether any join has reached a peer. */
  #hasJoined = false;
  /**
   * Whether the last join set `ignoreOldEvents` but reached no peer. If so, old events are still
   * ignored at the first push/pull with a peer, even if it is the peer that joins this member.
   */
  #stillIgnoresOldEvents = false;

  constructor(context: SerfContext, membership: Membership, localSession: LocalSession) {
    this.#context = context;
    this.#membership = membership;
    this.seeds = new UnreachableSeeds(context, membership);
    this.targetCluster = new TargetClusterDetector(context, localSession);
  }

  /**
   * Chooses the policy for the events in a join's push/pull state. Call it after the members in
   * that state have been added to the registry.
   *
   * Deviation: HashiCorp Serf skips all older events at every join, so a member that rejoins its
   * cluster loses events that it missed or that are still in flight.
   *
   * @param listed - the members in the state, by name.
   */
  takeOldEventPolicy(listed: Iterable<readonly [name: string, ...unknown[]]>): OldEventPolicy {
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

  /**
   * Starts a join, or queues it if another join is running.
   *
   * @throws {SerfError} `not-alive`, or `join-failed` if too many joins are queued.
   */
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
      // After shutdown, queued joins complete without contacting any address.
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
