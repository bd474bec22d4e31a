/**
 * Serf's part of a push/pull: Lamport clocks, intents and recent user events. The counterparts in
 * HashiCorp Serf are `LocalState` and `MergeRemoteState` in `delegate.go`.
 *
 * Source: Serf specification §8.4, §8.5, §3.3; its weaknesses 1 and 2.
 */
import { WireError } from "@x/swim/wire";
import type { JoinQueue } from "../joining/join-queue.ts";
import type { RegistryEntry } from "../members/member-registry.ts";
import type { Membership } from "../members/membership.ts";
import type { Clocks, SerfContext } from "../serf-context.ts";
import type { LamportTime } from "../serf-event.ts";
import type { UserEvents } from "../events/user-event.ts";
import type { PushPullStateMessage } from "../wire/message.ts";
import { attempt, decodeMessageOf, encodeSerfMessage } from "../wire/message-codec.ts";
import { pushPullStateLimits } from "../wire/push-pull-codec.ts";
import { QueryClockSync } from "../queries/query-clock-sync.ts";
import { ClusterMergeDetector } from "./cluster-merge-detector.ts";
import { PushPullEvents } from "./push-pull-events.ts";

/** The join intents from a received push/pull state that have not been merged yet. */
interface WaitingJoins {
  readonly entries: Iterator<readonly [node: string, lamportTime: LamportTime]>;
  /** Members that have left, according to the state. */
  readonly left: ReadonlyMap<string, LamportTime>;
  /** What the state adds to the backlog until its last intent is merged. */
  readonly intentCount: number;
  readonly stateBytes: number;
}

/**
 * How many sent push/pull states are kept, so that this member can recognise its own state if it
 * connects to itself. That happens once for each seed address that resolves to this member, and
 * each time it sends two states: the request and the response.
 */
const SENT_LIMIT = 16;

/** Intents are merged in slices of this size, so that the member can handle packets in between. */
const INTENT_SLICE = 1_024;
/**
 * The maximum backlog of join intents from push/pull states. Above this limit, intents are merged
 * all at once instead of in slices.
 */
const WAITING_INTENTS_LIMIT = pushPullStateLimits.memberCount;
/** The equivalent limit in bytes. Waiting intents retain their whole encoded state. */
const WAITING_BYTES_LIMIT = 64 * 1_048_576;

/** Encodes the local state, and merges the states of peers. */
export class PushPullState {
  #waitingIntents = 0;
  #waitingBytes = 0;
  /**
   * The most recently sent push/pull states. Receiving one of them means that this member has
   * connected to itself. Set to `undefined` after the first push/pull with a real peer.
   */
  #sentStates: readonly Uint8Array[] | undefined = [];
  readonly #context: SerfContext;
  readonly #membership: Membership;
  readonly #events: PushPullEvents;
  readonly #merges: ClusterMergeDetector;
  readonly #queryClock: QueryClockSync;

  constructor(context: SerfContext, membership: Membership, userEvents: UserEvents) {
    this.#context = context;
    this.#membership = membership;
    this.#events = new PushPullEvents(context, userEvents);
    this.#merges = new ClusterMergeDetector(context);
    this.#queryClock = new QueryClockSync(context);
  }

  /**
   * Encodes the local state for a push/pull.
   *
   * @param partnerName - the peer's name if this member initiates the push/pull, otherwise
   *   `undefined`.
   */
  encode(isJoin: boolean = false, partnerName?: string): Uint8Array {
    const { clocks, registry } = this.#context;
    const statusTimes = new Map<string, LamportTime>();
    const leftMembers: string[] = [];
    for (const entry of registry.entries()) {
      statusTimes.set(entry.name, advertisedStatusTime(entry));
      if (entry.status === "left") leftMembers.push(entry.name);
    }
    const bytes = encodeSerfMessage({
      kind: "push-pull",
      lamportTime: clocks.member.time,
      statusTimes,
      leftMembers,
      prunedMembers: this.#membership.pruned.times(),
      eventLamportTime: clocks.event.time,
      ...this.#events.write(isJoin, partnerName),
      queryLamportTime: clocks.query.time,
    });
    this.#sentStates &&= [...this.#sentStates, bytes].slice(-SENT_LIMIT);
    return bytes;
  }

  /**
   * Merges clocks and leave intents immediately. Events and join intents are merged in slices,
   * because thousands of them would delay acks.
   *
   * @param joins - supplies the policy for old events, or `false` if the push/pull is not a join.
   */
  merge(
    bytes: Uint8Array,
    joins: Pick<JoinQueue, "takeOldEventPolicy"> | false,
    nowMs: number,
  ): void {
    const state = attempt(() => decodeMessageOf("push-pull", bytes));
    if (state instanceof WireError) {
      this.#context.report({ kind: "remote-state-rejected", message: state.message });
      return;
    }
    this.#merges.observe(state, nowMs);
    this.#queryClock.observe(state, nowMs);
    const { firstSync, registry } = this.#context;
    const isClockPlausible = this.#witnessClocks(state, joins === false ? "state" : "join");
    this.#mergeIntents(state, bytes.length, nowMs);
    // Push/pull is also used to transport large events. Such a state lists no members, so it does
    // not count as a sync with the cluster.
    const isSync = registry.size > 1 && (state.statusTimes?.size ?? 0) > 0;
    const mergeContext = {
      oldEvents: joins === false ? undefined : joins.takeOldEventPolicy(state.statusTimes ?? []),
      // Ignore an implausibly high event clock. The peer's clock can become the minimum Lamport
      // time that this member delivers, so a huge value would block all events without an event ID.
      clockTime: isClockPlausible ? state.eventLamportTime : undefined,
      isFirst: isSync && firstSync.atMs === undefined,
    };
    this.#events.merge(state, mergeContext, nowMs);
    if (isSync) firstSync.markSynced(nowMs);
    if (isSync) this.#detectFirstSync(bytes);
  }

  /**
   * Reports the first push/pull with a peer. A push/pull with this member itself does not count.
   */
  #detectFirstSync(bytes: Uint8Array): void {
    const isOwn = (sent: Uint8Array): boolean =>
      sent.length === bytes.length && sent.every((byte, at) => byte === bytes[at]);
    if (this.#sentStates === undefined || this.#sentStates.some(isOwn)) return;
    this.#sentStates = undefined;
    this.#context.missing.noteFirstExchange();
    this.#context.report({ kind: "state-exchanged" });
  }

  /**
   * Advances the local Lamport clocks to match the peer's. A clock's value is the next time that it
   * will issue, so each local clock witnesses the peer's value minus one.
   *
   * @returns whether the peer's event clock is plausible.
   */
  #witnessClocks(state: PushPullStateMessage, source: "state" | "join"): boolean {
    const witness = (clock: keyof Clocks, time: LamportTime): boolean =>
      time === 0n || this.#context.witness(clock, time - 1n, source);
    witness("member", state.lamportTime);
    witness("query", state.queryLamportTime);
    return witness("event", state.eventLamportTime);
  }

  #mergeIntents(state: PushPullStateMessage, stateBytes: number, nowMs: number): void {
    const left = leaveTimesOf(state);
    for (const [node, lamportTime] of left) {
      this.#membership.handlePushPullLeave(
        { kind: "leave", lamportTime, node, prune: false },
        nowMs,
      );
    }
    for (const [node, lamportTime] of state.prunedMembers ?? []) {
      this.#membership.handlePushPullLeave(
        { kind: "leave", lamportTime, node, prune: true },
        nowMs,
      );
    }
    const { statusTimes } = state;
    if (statusTimes !== undefined) {
      this.#waitingIntents += statusTimes.size;
      this.#waitingBytes += stateBytes;
      const entries = statusTimes[Symbol.iterator]();
      this.#mergeJoins({ entries, left, intentCount: statusTimes.size, stateBytes }, nowMs);
    }
  }

  #mergeJoins(joins: WaitingJoins, nowMs: number): void {
    const isOverLimit =
      this.#waitingIntents > WAITING_INTENTS_LIMIT || this.#waitingBytes > WAITING_BYTES_LIMIT;
    for (let count = 0; count < INTENT_SLICE || isOverLimit; count += 1) {
      const next = joins.entries.next();
      if (next.done === true) {
        this.#waitingIntents -= joins.intentCount;
        this.#waitingBytes -= joins.stateBytes;
        return;
      }
      const [node, lamportTime] = next.value;
      if (joins.left.has(node)) continue;
      this.#membership.handleJoinIntent({ kind: "join", lamportTime, node }, nowMs);
    }
    this.#context.timers.set(nowMs, (dueMs) => this.#mergeJoins(joins, dueMs));
  }
}

/**
 * Returns the Lamport time to list for a member in a push/pull state. For a `leaving` member, this
 * is one less than the time of its leave intent.
 *
 * A state cannot express `leaving`, so peers read the listed time as a join intent. If the time of
 * the leave were listed, a peer would ignore the real leave intent as stale. It would then report
 * the member as failed instead of left.
 *
 * Deviation: HashiCorp Serf lists the time of the leave.
 */
function advertisedStatusTime({ status, statusTime }: RegistryEntry): LamportTime {
  return status === "leaving" && statusTime > 0n ? statusTime - 1n : statusTime;
}

/**
 * Returns the Lamport time at which each of `leftMembers` left the cluster, or 0 if the state has
 * no time for that member.
 */
function leaveTimesOf({
  leftMembers = [],
  statusTimes,
}: PushPullStateMessage): ReadonlyMap<string, LamportTime> {
  const times = new Map<string, LamportTime>();
  for (const node of leftMembers) times.set(node, 0n);
  if (times.size === 0) return times;
  for (const [node, time] of statusTimes ?? []) if (times.has(node)) times.set(node, time);
  return times;
}
