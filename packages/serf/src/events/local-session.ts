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
 * After this silence a new run begins, before others retire the old one. None of the old events is fetched any more
 * by then, so none can come after a new one.
 */
export const SESSION_IDLE_MS: number = (FETCH_HORIZON_MS + SESSION_ACTIVE_MS) / 2;
/** A member that has known others for this long is in a cluster with them, even if its seeds never answer. */
export const PRE_JOIN_WINDOW_MS: number = 10 * 60_000;

/** In a stream, one event in this time names the sender. The others save its five bytes. */
const SENDER_HASH_INTERVAL_MS = 100;

/** Numbers this member's events, and follows their way to another member. */
export class LocalSession {
  /** Whether this member was told where to join, and has not reached that cluster. */
  isJoining = false;
  readonly #context: SerfContext;
  readonly #sessions: SessionTable;
  readonly #senderHash: number;
  #session: SenderSession | undefined;
  #number = 0;
  #senderHashSentMs = -Infinity;
  /** Another member has all events before this number. */
  #confirmedBelow = 0;
  /** How many of the later events a newcomer has, which lacks those in between. */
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

  /** How many own events no other member is known to have. */
  get unconfirmedCount(): number {
    return (this.#session?.window.end ?? 0) - this.#confirmedBelow - this.#laterCount;
  }

  /** Whether an event of this moment is one before the join. */
  isBeforeJoin(nowMs: number): boolean {
    return this.isJoining && nowMs - (this.#context.firstSync.atMs ?? nowMs) < PRE_JOIN_WINDOW_MS;
  }

  /** A new run also begins if a faulty member has used our numbers. */
  nextEventId(nowMs: number): EventId {
    const { firstSync, lineage, queues, registry } = this.#context;
    let session = this.#session;
    this.#number += 1;
    const isSilent =
      session && nowMs - session.timestamps.lastMs > SESSION_IDLE_MS && !queues.isAlone;
    if (session?.window.end !== this.#number || this.#number === SEQUENCE_SPAN || isSilent) {
      session = this.#startSession(nowMs);
    }
    // When all others have left, nobody waits for the event.
    if (queues.isAlone && registry.failed.size === 0 && firstSync.atMs !== undefined) {
      this.#confirmedBelow = this.#number + 1;
      this.#laterCount = 0;
    }
    // Nobody would know the cluster of a member that has met only plain ones.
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

  /** At the first meeting: what this member has sent so far counts as sent now. */
  restampAll(nowMs: number): void {
    this.#restamp(-Infinity, nowMs);
  }

  /** This member has met a further cluster, which may be the one that it looks for. */
  noteOtherCluster(nowMs: number): void {
    if (this.isBeforeJoin(nowMs)) this.#restamp(nowMs - EVENT_RETENTION_MS, nowMs);
  }

  /** This member has reached the cluster that it was told to join. */
  markJoined(nowMs: number): void {
    const wasBeforeJoin = this.isBeforeJoin(nowMs);
    this.isJoining = false;
    if (wasBeforeJoin) this.#restamp(nowMs - EVENT_RETENTION_MS, nowMs);
  }

  /** Nobody waits for the events so far. */
  confirmAll(): void {
    this.#confirmedBelow = this.#session?.window.end ?? 0;
    this.#laterCount = 0;
  }

  /**
   * Takes another member's report on the own run. That member has the events from `first` to before `next`. Those
   * before `first` stay unconfirmed, unless they are too old for everybody.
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
