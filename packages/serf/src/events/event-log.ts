/**
 * A bounded log of user events, used for anti-entropy and for deduplication.
 *
 * An event is retained for `EVENT_RETENTION_MS`, and then for as long as push/pull includes it. The
 * byte limit can evict it earlier. A *plain* event has no event ID, because a standard-gossip peer
 * sent it or forwarded it by push/pull. Plain events are identified by Lamport time, name and
 * payload. To prevent duplicates, they are rejected unless they are newer than the evicted events.
 *
 * Deviation: HashiCorp Serf retains only the last 512 Lamport times, and has no byte limit.
 *
 * Source: Serf specification §9.
 */
import { decodeName, encodeName } from "@x/swim/wire/internal";
import { EVENT_RETENTION_MS } from "../core/event-retention.ts";
import { eventBytes } from "../core/event-bytes.ts";
import { nameHash } from "../core/random-id.ts";
import type { SerfContext } from "../serf-context.ts";
import type { LamportTime } from "../serf-event.ts";
import type { UserEventMessage } from "../wire/message.ts";
import type { EventId } from "../wire/session-codec.ts";

/** How often old events are forgotten, while there are some. */
const EVICTION_INTERVAL_MS = 5_000;
/** A full log frees this share at once. */
const EVICTION_SHARE = 1 / 16;

/** A remembered event. */
export interface LoggedEvent extends Omit<UserEventMessage, "kind" | "payload" | "serial"> {
  serial: EventId | undefined;
  /** Time, name and payload as one text, which needs less memory than a byte array. */
  readonly key: string;
  /** Where the payload begins in `key`; -1 for a nil payload. */
  readonly payloadIndex: number;
  /** See `eventBytes`. */
  readonly bytes: number;
  /** When it reached this member, or the one that it was fetched from. */
  receivedMs: number;
  /** Whether the user gets this copy: not if it is old, or was delivered as a plain copy before. */
  isShown: boolean;
  /** How a copy without a serial has come, if one has: among the `old` events of a join, or as a `new` event. */
  plainCopy: "old" | "new" | undefined;
  /** Whether it is from before this member's time. Then it is remembered only to recognise copies, and given to nobody. */
  isSkipped: boolean;
  /** Whether it was queued for gossip. */
  isForwarded: boolean;
}

/** The remembered user events, within a limit of time and of bytes. */
export class EventLog {
  /** Plain events with earlier times are from before this member. */
  minimumTime: LamportTime = 0n;
  /** Plain events with earlier times may have been forgotten. */
  evictedBelow: LamportTime = 0n;
  /** In the order of their arrival. */
  events: LoggedEvent[] = [];
  /** Of all events: at most the limit, or those of a single event. */
  bytes = 0;
  readonly #context: SerfContext;
  readonly #onEvicted: (event: LoggedEvent, nowMs: number) => void;
  /** The latest event with each key. */
  readonly #byKey = new Map<string, LoggedEvent>();
  #isEvictionScheduled = false;

  constructor(context: SerfContext, forgotten: (event: LoggedEvent, nowMs: number) => void) {
    this.#context = context;
    this.#onEvicted = forgotten;
  }

  /** The latest event with the same time, name and payload. */
  findEqual({ key }: LoggedEvent): LoggedEvent | undefined {
    return this.#byKey.get(key);
  }

  add(event: LoggedEvent, nowMs: number): void {
    const limit = this.#context.options.eventBufferBytesLimit;
    if (this.bytes + event.bytes > limit) {
      this.#evict(() => this.bytes + event.bytes > limit * (1 - EVICTION_SHARE), nowMs);
    }
    this.events.push(event);
    this.#byKey.set(event.key, event);
    this.bytes += event.bytes;
    this.#scheduleEviction(nowMs);
  }

  /** Whether a push/pull carries the event: it has one of the last Lamport times. */
  isRecent({ lamportTime }: LoggedEvent): boolean {
    const { clocks, options } = this.#context;
    const behind = clocks.event.time - lamportTime;
    return behind > 0n && behind <= options.eventBufferSlots;
  }

  #scheduleEviction(nowMs: number): void {
    const { firstSync, registry, timers } = this.#context;
    // Events from before the first join count as sent at that join.
    if (this.#isEvictionScheduled || (registry.size <= 1 && firstSync.atMs === undefined)) return;
    this.#isEvictionScheduled = true;
    timers.set(nowMs + EVICTION_INTERVAL_MS, (dueMs) => {
      this.#isEvictionScheduled = false;
      this.#evict(
        (one) => dueMs - one.receivedMs > EVENT_RETENTION_MS && !this.isRecent(one),
        dueMs,
      );
      if (!this.events.every((one) => this.isRecent(one))) this.#scheduleEviction(dueMs);
    });
  }

  #evict(isUnwanted: (event: LoggedEvent) => boolean, nowMs: number): void {
    const { time } = this.#context.clocks.event;
    this.events = this.events.filter((event) => {
      if (!isUnwanted(event)) return true;
      const { bytes, key, lamportTime } = event;
      this.bytes -= bytes;
      if (this.#byKey.get(key) === event) this.#byKey.delete(key);
      if (lamportTime >= this.evictedBelow && lamportTime < time) {
        this.evictedBelow = lamportTime + 1n;
      }
      this.#onEvicted(event, nowMs);
      return false;
    });
  }
}

/** An event in the form in which it is remembered. */
export function loggedEvent(message: UserEventMessage, receivedMs: number): LoggedEvent {
  const { coalesce, lamportTime, name, payload, serial } = message;
  // The length separates name and payload. A nil payload equals an empty one.
  const head = `${lamportTime} ${name.length} ${name}`;
  return {
    lamportTime,
    name,
    coalesce,
    serial,
    key: payload === undefined ? head : head + decodeName(payload),
    payloadIndex: payload === undefined ? -1 : head.length,
    bytes: eventBytes(message),
    receivedMs,
    isShown: true,
    plainCopy: undefined,
    isSkipped: false,
    isForwarded: false,
  };
}

/** Stands for an event's time, name and payload in a snapshot. */
export function copyHash({ key }: LoggedEvent): number {
  return nameHash(key);
}

/** A remembered event as it was received. The payload is a new copy. */
export function messageOf(event: LoggedEvent): UserEventMessage {
  const { coalesce, key, lamportTime, name, payloadIndex, serial } = event;
  const payload = payloadIndex < 0 ? undefined : encodeName(key.slice(payloadIndex));
  return { kind: "user-event", lamportTime, name, payload, coalesce, serial };
}
