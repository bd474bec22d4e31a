/** Serialises `join` calls, like `joinLock` in HashiCorp Serf. Source: Serf specification §6.2. */
import type { JoinOutcome, JoinTarget, Swim } from "@x/swim";
import { SerfError } from "../errors.ts";
import type { LocalSession } from "../events/local-session.ts";
import type { Membership } from "../members/membership.ts";
import type { SerfContext } from "../serf-context.ts";
import { UnreachableSeeds } from "./unreachable-seeds.ts";
import { TargetClusterDetector } from "./target-cluster-detector.ts";

/** The maximum number of `join` calls that may be queued. */
const WAITING_LIMIT = 1_024;

/** The options of `Serf.join`. */
export interface JoinRequest {
  /** Do not deliver user events that were sent before the join. */
  readonly ignoreOldEvents: boolean;
  /**
   * Set this if the caller retries unreachable seeds. The member then does not retry them itself.
   * Default `false`.
   */
  readonly isPolled?: boolean | undefined;
  /**
   * Whether some seeds are still being resolved. The next call with the same `settled` callback
   * then adds its targets to this join.
   *
   * @internal
   */
  readonly hasMore?: boolean;
}

type Settled = (outcome: JoinOutcome) => void;

/** What this member knew when a join began. */
interface StateBeforeJoin {
  /** Whether any join had reached a peer. */
  readonly hasJoined: boolean;
  readonly memberCount: number;
  /** The names of the failed members. */
  readonly failed: ReadonlySet<string>;
}

interface Join {
  request: JoinRequest;
  readonly settled: Settled;
  readonly targets: JoinTarget[];
  /** How many of `targets` have been passed to the SWIM layer. */
  passedCount: number;
  joinedCount: number;
  before?: StateBeforeJoin;
  add?: ReturnType<Swim["beginJoin"]>;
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
   * For a member that rejoins its own cluster: neither deliver nor record the events that have no
   * event ID. They may be the history of another cluster that merged in while this member was away.
   * Those that this member really missed arrive by a later push/pull.
   */
  | "leave-out";

/**
 * Runs joins one at a time, in FIFO order. A join that is only waiting for lookups gives up its
 * turn, and queues again with its next targets, so that a DNS outage does not block other joins.
 */
export class JoinQueue {
  /** The seeds that did not respond to an otherwise successful join and are being retried. */
  readonly seeds: UnreachableSeeds;
  readonly targetCluster: TargetClusterDetector;
  readonly #context: SerfContext;
  readonly #membership: Membership;
  readonly #waiting: Join[] = [];
  /** The joins that expect more targets. */
  readonly #incomplete = new WeakMap<Settled, Join>();
  #current: Join | undefined;
  #before: StateBeforeJoin = { hasJoined: false, memberCount: 0, failed: new Set() };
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
    const isIgnoring = this.#current?.request.ignoreOldEvents ?? this.#stillIgnoresOldEvents;
    if (size > 1) this.#stillIgnoresOldEvents = false;
    if (!isIgnoring) {
      if (this.#current !== undefined) return "replay";
      return this.#membership.isReconnecting ? "leave-out" : "deliver";
    }
    const { failed, hasJoined, memberCount } = this.#before;
    if (!hasJoined || memberCount <= 1) return "skip-all";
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
    request: JoinRequest,
    nowMs: number,
    settled: Settled,
  ): void {
    if (this.#context.state !== "alive") {
      throw new SerfError("not-alive", "Serf can't Join after Leave or Shutdown");
    }
    const earlier = this.#incomplete.get(settled);
    if (earlier === undefined && this.#waiting.length >= WAITING_LIMIT) {
      throw new SerfError("join-failed", `${WAITING_LIMIT} joins are already pending`);
    }
    const join: Join = earlier ?? { request, settled, targets: [], passedCount: 0, joinedCount: 0 };
    join.request = { ...request };
    for (const target of targets) join.targets.push(target);
    if (request.hasMore === true) this.#incomplete.set(settled, join);
    else this.#incomplete.delete(settled);
    if (join === this.#current) return this.#contactNewTargets(join, nowMs);
    if (!this.#waiting.includes(join)) this.#waiting.push(join);
    if (this.#current === undefined) this.#startNext(nowMs);
  }

  #startNext(nowMs: number): void {
    const join = this.#waiting.shift();
    this.#current = join;
    if (join === undefined) return;
    if (this.#context.state === "shutdown") {
      // After shutdown, queued joins complete without contacting any address.
      if (join.request.hasMore !== true)
        join.settled({ joinedCount: join.joinedCount, failures: [] });
      return this.#startNext(nowMs);
    }
    const { registry } = this.#context;
    this.#before = join.before ??= {
      hasJoined: this.#hasJoined,
      memberCount: registry.size,
      failed: new Set([...registry.failed].map(({ name }) => name)),
    };
    this.#contactNewTargets(join, nowMs);
  }

  #contactNewTargets(join: Join, nowMs: number): void {
    const targets = join.targets.slice(join.passedCount);
    join.passedCount = join.targets.length;
    if (join.add === undefined) this.targetCluster.noteTargets(targets);
    else this.targetCluster.noteLateTargets(targets, nowMs);
    if (join.request.hasMore !== true) this.targetCluster.noteAllTargets(join.targets);
    join.add ??= this.#context.swim.beginJoin(nowMs, (outcome) => this.#endTurn(join, outcome));
    join.add(targets, nowMs);
  }

  #endTurn(join: Join, outcome: JoinOutcome): void {
    const { clocks, nowMs, registry, state } = this.#context;
    const { hasMore = false, ignoreOldEvents, isPolled = false } = join.request;
    this.#hasJoined ||= outcome.joinedCount > 0 && registry.size > 1;
    this.#stillIgnoresOldEvents = ignoreOldEvents && registry.size <= 1;
    if (!isPolled && !hasMore) this.seeds.noteJoinOutcome(join.targets, outcome, nowMs);
    if (outcome.joinedCount > join.joinedCount && state === "alive") {
      this.#membership.announce(clocks.member.time, nowMs);
    }
    join.joinedCount = outcome.joinedCount;
    this.targetCluster.noteOutcome(join.targets, outcome, nowMs);
    this.#current = undefined;
    if (!hasMore) {
      this.targetCluster.noteEnd();
      join.settled(outcome);
    }
    if (this.#current === undefined) this.#startNext(this.#context.nowMs);
  }
}
