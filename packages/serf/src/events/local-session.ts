/**
 * The local sender session assigns event IDs and tracks which events a peer has confirmed.
 *
 * A member can send events before it reaches the cluster that it is joining. That cluster would
 * skip the events as old, so they are restamped with the join time. If other members have contacted
 * this member in the meantime, only the events of the last 60 s are restamped.
 */
import {
  FETCH_HORIZON_MS,
  EVENT_RETENTION_MS,
  SESSION_ACTIVE_MS,
} from "../core/event-retention.ts";
import { nameHash, randomId } from "../core/random-id.ts";
import type { SerfContext } from "../serf-context.ts";
import { SEQUENCE_SPAN, type SessionReport, type EventId } from "../wire/session-codec.ts";
import { SenderSession } from "./sender-session.ts";
import { type SessionTable } from "./session-table.ts";

/**
 * After this idle time, the next event starts a new session. The time is short enough that peers
 * have not retired the old session, and long enough that they no longer fetch its events, which
 * preserves FIFO order.
 */
export const SESSION_IDLE_MS: number = (FETCH_HORIZON_MS + SESSION_ACTIVE_MS) / 2;
/** A member that has had peers for this long counts as joined, even if its seeds never respond. */
export const PRE_JOIN_WINDOW_MS: number = 10 * 60_000;

/** At most one event per interval includes the sender hash, which saves five bytes on the rest. */
const SENDER_HASH_INTERVAL_MS = 100;

export class LocalSession {
  /** Whether this member has seeds, but has not reached their cluster yet. */
  isJoining = false;
  readonly #context: SerfContext;
  readonly #sessions: SessionTable;
  readonly #senderHash: number;
  #session: SenderSession | undefined;
  #number = 0;
  #senderHashSentMs = -Infinity;
  /** A peer has confirmed all events below this sequence number. */
  #confirmedBelow = 0;
  /** The number of events confirmed by a new peer whose start offset is above `#confirmedBelow`. */
  #laterCount = 0;

  constructor(context: SerfContext, sessions: SessionTable) {
    this.#context = context;
    this.#sessions = sessions;
    this.#senderHash = nameHash(context.name);
  }

  /** `undefined` until the first event. */
  get session(): SenderSession | undefined {
    return this.#session;
  }

  /** The number of local events that no peer has confirmed. */
  get unconfirmedCount(): number {
    return (this.#session?.window.end ?? 0) - this.#confirmedBelow - this.#laterCount;
  }

  /** Whether an event sent now would predate this member's join. */
  isBeforeJoin(nowMs: number): boolean {
    return this.isJoining && nowMs - (this.#context.firstSync.atMs ?? nowMs) < PRE_JOIN_WINDOW_MS;
  }

  /**
   * Assigns the next event ID. Starts a new session after a long idle time, when sequence numbers
   * run out, or if a faulty peer has used this session's numbers.
   */
  nextEventId(nowMs: number): EventId {
    const { firstSync, lineage, queues, registry } = this.#context;
    let session = this.#session;
    this.#number += 1;
    const isSilent =
      session && nowMs - session.timestamps.lastMs > SESSION_IDLE_MS && !queues.isAlone;
    if (session?.window.end !== this.#number || this.#number === SEQUENCE_SPAN || isSilent) {
      session = this.#startSession(nowMs);
    }
    // If all peers have left gracefully, the event needs no confirmation.
    if (queues.isAlone && registry.failed.size === 0 && firstSync.atMs !== undefined) {
      this.#confirmedBelow = this.#number + 1;
      this.#laterCount = 0;
    }
    // Omit the cluster ID if this member has met only standard-gossip peers, since no peer would
    // recognise the ID.
    const namesCluster = this.#number === 1 && (!lineage.isNew || queues.isAlone);
    const isBeforeJoin = this.isBeforeJoin(nowMs);
    if (
      this.#number > 1 &&
      !isBeforeJoin &&
      nowMs - this.#senderHashSentMs < SENDER_HASH_INTERVAL_MS
    )
      return { run: session.id, number: this.#number };
    this.#senderHashSentMs = nowMs;
    return {
      run: session.id,
      number: this.#number,
      sender: this.#senderHash,
      ...(namesCluster && { originCluster: lineage.cluster }),
      ...(isBeforeJoin && { isBeforeJoin }),
    };
  }

  /** Treats all local events so far as sent now. Called at the first push/pull. */
  restampAll(nowMs: number): void {
    this.#restamp(-Infinity, nowMs);
  }

  /** Restamps recent events on meeting another cluster, which may be the cluster of the seeds. */
  noteOtherCluster(nowMs: number): void {
    if (this.isBeforeJoin(nowMs)) this.#restamp(nowMs - EVENT_RETENTION_MS, nowMs);
  }

  /** Records that this member has reached the cluster of its seeds. */
  markJoined(nowMs: number): void {
    const wasBeforeJoin = this.isBeforeJoin(nowMs);
    this.isJoining = false;
    if (wasBeforeJoin) this.#restamp(nowMs - EVENT_RETENTION_MS, nowMs);
  }

  /** Stops waiting for confirmation of the events sent so far. */
  confirmAll(): void {
    this.#confirmedBelow = this.#session?.window.end ?? 0;
    this.#laterCount = 0;
  }

  /**
   * Marks the events from `first` up to `next` in a peer's report as confirmed. Earlier events stay
   * unconfirmed until their retention time has passed.
   */
  confirm({ first, id, next }: SessionReport, nowMs: number): void {
    if (id !== this.#session?.id) return;
    const skippedMs = this.#session.event(first - 1)?.receivedMs ?? -Infinity;
    if (first > this.#confirmedBelow && nowMs - skippedMs < EVENT_RETENTION_MS) {
      this.#laterCount = Math.max(this.#laterCount, next - first);
    } else if (next > this.#confirmedBelow) {
      this.#confirmedBelow = next;
      this.#laterCount = 0;
    }
  }

  #startSession(nowMs: number): SenderSession {
    const context = this.#context;
    const id = randomId(context.name, () => context.random());
    const session = (this.#session = new SenderSession(id, nowMs));
    session.setOrigin(context.lineage.cluster, nowMs);
    session.setStartOffset({ state: "following", number: 1 });
    this.#sessions.activate(session, nowMs);
    this.#number = this.#confirmedBelow = 1;
    this.#laterCount = 0;
    return session;
  }

  #restamp(afterMs: number, nowMs: number): void {
    if (this.#session === undefined) return;
    for (const event of this.#session.restamp(afterMs, nowMs)) {
      if (event.serial && !this.isJoining) event.serial = { ...event.serial, isBeforeJoin: false };
    }
    this.#sessions.activate(this.#session, nowMs);
  }
}
