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

/** Joins from a received state that have not been merged yet. */
interface WaitingJoins {
  readonly entries: Iterator<readonly [node: string, lamportTime: LamportTime]>;
  /** Members that have left, according to the state. */
  readonly left: ReadonlySet<string>;
}

/**
 * The size of `#sentStates`. Several seeds may resolve to this member, and each push/pull with
 * itself produces two states.
 */
const SENT_LIMIT = 16;

/** Intents are merged in slices of this size, so that the member can handle packets in between. */
const INTENT_SLICE = 1_024;
/** If more intents than this are pending, they are merged synchronously. */
const WAITING_INTENTS_LIMIT = pushPullStateLimits.memberCount;

/** Encodes the local state, and merges the states of peers. */
export class PushPullState {
  #waitingIntents = 0;
  /**
   * The most recently sent states, kept until the first sync to detect a push/pull with this member
   * itself.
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

  /** @param partnerName - as in `SwimDelegate.localState`. */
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
  merge(bytes: Uint8Array, joins: Pick<JoinQueue, "takeOldEvents"> | false, nowMs: number): void {
    const state = attempt(() => decodeMessageOf("push-pull", bytes));
    if (state instanceof WireError) {
      this.#context.report({ kind: "remote-state-rejected", message: state.message });
      return;
    }
    this.#merges.observe(state, nowMs);
    this.#queryClock.observe(state, nowMs);
    const { firstSync, registry } = this.#context;
    const isBelieved = this.#witnessClocks(state, joins === false ? "state" : "join");
    this.#mergeIntents(state, nowMs);
    // A state without members only transports large events, so it does not count as a sync.
    const isMeeting = registry.size > 1 && (state.statusTimes?.size ?? 0) > 0;
    const circumstances = {
      oldEvents: joins === false ? undefined : joins.takeOldEvents(state.statusTimes ?? []),
      // Ignore an implausible clock. As the minimum time, it would block all events without an ID.
      clockTime: isBelieved ? state.eventLamportTime : undefined,
      isFirst: isMeeting && firstSync.atMs === undefined,
    };
    this.#events.merge(state, circumstances, nowMs);
    if (isMeeting) firstSync.markSynced(nowMs);
    if (isMeeting) this.#detectFirstSync(bytes);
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
   * Witnesses the last time that each of the peer's clocks issued, which is its value minus one.
   *
   * @returns whether the event clock is plausible.
   */
  #witnessClocks(state: PushPullStateMessage, source: "state" | "join"): boolean {
    const witness = (clock: keyof Clocks, time: LamportTime): boolean =>
      time === 0n || this.#context.witness(clock, time - 1n, source);
    witness("member", state.lamportTime);
    witness("query", state.queryLamportTime);
    return witness("event", state.eventLamportTime);
  }

  #mergeIntents(state: PushPullStateMessage, nowMs: number): void {
    const left = new Set(state.leftMembers ?? []);
    for (const [node, lamportTime] of leaveTimesOf(left, state)) {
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
      this.#mergeJoins({ entries: statusTimes[Symbol.iterator](), left }, nowMs);
    }
  }

  #mergeJoins(joins: WaitingJoins, nowMs: number): void {
    const isCrowded = this.#waitingIntents > WAITING_INTENTS_LIMIT;
    for (let count = 0; count < INTENT_SLICE || isCrowded; count += 1) {
      const next = joins.entries.next();
      if (next.done === true) return;
      const [node, lamportTime] = next.value;
      this.#waitingIntents -= 1;
      if (joins.left.has(node)) continue;
      this.#membership.handleJoinIntent({ kind: "join", lamportTime, node }, nowMs);
    }
    this.#context.timers.set(nowMs, (dueMs) => this.#mergeJoins(joins, dueMs));
  }
}

/**
 * Returns the status time to send. A state cannot express `leaving`, so a peer would read the
 * leave's time as a join, ignore the real leave intent, and report a failure. A leaving member is
 * therefore listed with the preceding time.
 *
 * Deviation: HashiCorp Serf lists the time of the leave.
 */
function advertisedStatusTime({ status, statusTime }: RegistryEntry): LamportTime {
  return status === "leaving" && statusTime > 0n ? statusTime - 1n : statusTime;
}

/** When each of these members left; 0 if the state has no time for it. */
function leaveTimesOf(
  left: ReadonlySet<string>,
  { statusTimes }: PushPullStateMessage,
): ReadonlyMap<string, LamportTime> {
  const times = new Map<string, LamportTime>([...left].map((node) => [node, 0n]));
  if (left.size === 0) return times;
  for (const [node, time] of statusTimes ?? []) if (left.has(node)) times.set(node, time);
  return times;
}
