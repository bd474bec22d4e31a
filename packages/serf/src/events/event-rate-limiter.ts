/**
 * Token-bucket rate limiting and backpressure for outgoing user events.
 *
 * An event costs its share of the cluster's byte rate or of this member's datagram rate, whichever
 * is larger. Every member sees all events, so it can queue its own while the cluster exceeds the
 * rate. Each of n members may always use 1/n of the rate, which prevents starvation.
 *
 * Events are also queued until the first push/pull (`core/first-sync-barrier.ts`). A queued event
 * gets its Lamport time, and is delivered locally, only when it is sent.
 *
 * Deviation: HashiCorp Serf accepts events at any rate, and drops the events that it cannot send.
 */
import { TokenBucket } from "@x/swim/core/internal";
import { eventBytes } from "../core/event-bytes.ts";
import { SerfError } from "../errors.ts";
import type { SerfContext } from "../serf-context.ts";
import type { UserEventMessage } from "../wire/message.ts";

/** For all members together, counted by `eventBytes`. The default log then reaches back more than 20 s. */
const BYTES_PER_SECOND = 1.5 * 1_048_576;
/** The share of `eagerGossipPerSecond` for events. The rest is for other news, and for packets that are not full. */
const DATAGRAM_SHARE = 0.9;
/** What an event needs in a packet besides its own bytes. */
const PART_OVERHEAD_BYTES = 3;
/** The cluster may be this far ahead of the rate. So a burst of about a thousand small events leaves at once. */
const BURST_MS = 250;
/** Members of the reference send at any rate. We make up for at most this much of it. */
const MAX_DEBT_MS = 5_000;
/** How often events that are held back try again. */
const RETRY_MS = 10;
/** There is *room* while fewer bytes than this are held back. */
const HIGH_WATER_BYTES = 65_536;
/** The most bytes that are held back for a caller that does not wait for room. */
export const BACKLOG_BYTES_LIMIT: number = 32 * 1_048_576;

/** An own event that has no Lamport time yet. */
export interface OutgoingEvent extends Pick<UserEventMessage, "name" | "payload" | "coalesce"> {
  /** Its length as a message. */
  readonly encodedBytes: number;
}

/** Where own events go. */
export interface EventSink {
  /** Whether the way of this event is free. */
  accepts(event: OutgoingEvent): boolean;
  send(event: OutgoingEvent, nowMs: number): void;
}

/** Lets this member's user events leave at a rate that the cluster can carry. */
export class EventRateLimiter {
  /** How many own events have left. */
  sentCount = 0;
  readonly #context: SerfContext;
  readonly #sink: EventSink;
  /** Oldest first. */
  readonly #backlog = new Set<OutgoingEvent>();
  #backlogBytes = 0;
  readonly #waiters: (() => void)[] = [];
  /** Pays for the events of all members. A token is a millisecond of cost. */
  readonly #clusterBucket = new TokenBucket(1_000, {
    burst: BURST_MS,
    debtLimit: MAX_DEBT_MS - BURST_MS,
  });
  /** When our last event is paid for from our own part of the rate. */
  #fairShareAvailableMs = -Infinity;

  constructor(context: SerfContext, sink: EventSink) {
    this.#context = context;
    this.#sink = sink;
  }

  get waitingCount(): number {
    return this.#backlog.size;
  }

  get hasRoom(): boolean {
    return this.#backlogBytes < HIGH_WATER_BYTES;
  }

  /** @param settled - called once: when there is room, or on shutdown. */
  waitForRoom(settled: () => void): void {
    if (this.hasRoom) settled();
    else this.#waiters.push(settled);
  }

  /** Sends the event now, or after those that wait. @throws {SerfError} `event-limit`. */
  send(event: OutgoingEvent, nowMs: number): void {
    if (this.#backlog.size === 0 && this.#trySending(event, nowMs)) return;
    if (this.#backlogBytes + eventBytes(event) > BACKLOG_BYTES_LIMIT) {
      const message = `no room for the event: ${this.#backlog.size} earlier events are still queued`;
      throw new SerfError("event-limit", message);
    }
    if (this.#backlog.size === 0) this.#retrySoon(nowMs);
    this.#backlog.add(event);
    this.#backlogBytes += eventBytes(event);
  }

  /** Another member has sent an event. */
  chargeRemoteEvent(event: OutgoingEvent, nowMs: number): void {
    this.#clusterBucket.charge(this.#costMs(event), nowMs);
  }

  /** Drops what waits. @returns how many events that were. */
  dropBacklog(): number {
    const { size } = this.#backlog;
    this.#backlog.clear();
    this.#backlogBytes = 0;
    this.#wakeWaiters();
    return size;
  }

  #trySending(event: OutgoingEvent, nowMs: number): boolean {
    const { firstSync, queues, registry } = this.#context;
    if (nowMs < firstSync.holdsUntilMs) return false;
    if (!queues.isAlone) {
      const isInTime = this.#clusterBucket.left(nowMs) > 0 || this.#fairShareAvailableMs <= nowMs;
      if (!isInTime || !this.#sink.accepts(event)) return false;
      this.chargeRemoteEvent(event, nowMs);
      this.#fairShareAvailableMs = nowMs + this.#costMs(event) * registry.presentCount;
    }
    this.sentCount += 1;
    this.#sink.send(event, nowMs);
    return true;
  }

  #retrySoon(nowMs: number): void {
    this.#context.timers.set(nowMs + RETRY_MS, (dueMs) => {
      for (const event of this.#backlog) {
        if (!this.#trySending(event, dueMs)) break;
        this.#backlog.delete(event);
        this.#backlogBytes -= eventBytes(event);
      }
      if (this.#backlog.size > 0) this.#retrySoon(dueMs);
      if (this.hasRoom) this.#wakeWaiters();
    });
  }

  #wakeWaiters(): void {
    for (const settled of this.#waiters.splice(0)) settled();
  }

  #costMs(event: OutgoingEvent): number {
    const { options, queues, registry } = this.#context;
    const perPacket = Math.floor(
      queues.payloadBytesLimit / (event.encodedBytes + PART_OVERHEAD_BYTES),
    );
    const targetCount = Math.ceil(Math.log2(Math.max(2, registry.presentCount)));
    // An event that fits into no packet goes over TCP, which has its own limit (`large-event-sender.ts`).
    const datagrams = perPacket === 0 ? 0 : targetCount / perPacket;
    const datagramsPerSecond = DATAGRAM_SHARE * options.swim.eagerGossipPerSecond;
    return 1_000 * Math.max(eventBytes(event) / BYTES_PER_SECOND, datagrams / datagramsPerSecond);
  }
}
