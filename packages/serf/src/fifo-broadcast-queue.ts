/**
 * The user events, or the queries, that this member still has to send. Each is first sent in the order in which
 * it came, and then repeated as any other news.
 *
 * Deviation: the reference sends the longest and newest first, which reverses a burst.
 *
 * Deviation: with eager gossip, a copy that comes back from another member counts as one transmission of our
 * own, except the first copy. News goes along a ring that reaches every member, so a copy that comes back shows
 * that the news is spreading. Where packets are lost, few copies come back, and this member sends all of its own.
 *
 * Source: Serf specification §7.
 */
import { TransmitLimitedQueue, type TransmitLimitedQueueOptions } from "@x/gossip-broadcast";

/** Remembered keys of repeated news. Beyond it all are forgotten, and one more copy is sent. */
export const DUPLICATE_KEY_LIMIT = 1_024;

/** There is a *backlog* if this many messages have waited to be repeated, for this long. */
const BACKLOG_COUNT = 64;
const BACKLOG_MS = 2_000;
/** To repeat more is useless: members of the reference refuse what is more than 512 Lamport times old. */
const RETRANSMIT_BACKLOG_LIMIT = 512;

/** A queue of news in which each message is first sent in the order in which it came. */
export class FifoBroadcastQueue {
  /** By key, oldest first. */
  readonly #unsent = new Map<string, Uint8Array>();
  readonly #retransmits: TransmitLimitedQueue;
  /** Keys of waiting messages of which a copy came back. */
  readonly #duplicateKeys = new Set<string>();
  /** When there were last few messages to repeat. */
  #lastBacklogFreeMs = 0;

  constructor(options: TransmitLimitedQueueOptions) {
    this.#retransmits = new TransmitLimitedQueue(options);
  }

  get size(): number {
    return this.#unsent.size + this.#retransmits.size;
  }

  /** How many messages were in no packet yet. */
  get freshSize(): number {
    return this.#unsent.size;
  }

  /** @param key - identifies the message. */
  add(key: string, payload: Uint8Array): void {
    if (this.#retransmits.size === 0) this.#duplicateKeys.clear();
    this.#unsent.set(key, payload);
  }

  /** The message was sent for the first time, to this many members. */
  countAsSent(key: string, copies: number = 1): void {
    const payload = this.#unsent.get(key);
    if (payload === undefined) return;
    this.#unsent.delete(key);
    this.#retransmits.enqueue({ key, payload });
    this.#retransmits.countAsSent(key, copies);
  }

  /** Another member sent us a copy. Ignored unless the message waits to be repeated. */
  noteDuplicate(key: string): void {
    // The first copy does not count, since it may be the only one that arrived.
    if (!this.#retransmits.overhear(key, this.#duplicateKeys.has(key) ? 1 : 0)) {
      this.#duplicateKeys.delete(key);
      return;
    }
    if (this.#duplicateKeys.size >= DUPLICATE_KEY_LIMIT) this.#duplicateKeys.clear();
    this.#duplicateKeys.add(key);
  }

  /** Takes messages for one packet: first those that were never sent, then others. */
  take(overheadBytes: number, limitBytes: number): Uint8Array[] {
    const { keys, payloads, freeBytes } = this.#peekFresh(overheadBytes, limitBytes);
    const repeated = this.#retransmits.take(overheadBytes, freeBytes);
    for (const key of keys) this.countAsSent(key);
    return [...payloads, ...repeated];
  }

  /** As `take`, but only messages that were never sent. They count as sent `copies` times. */
  takeFresh(overheadBytes: number, limitBytes: number, copies: number): Uint8Array[] {
    const { keys, payloads } = this.#peekFresh(overheadBytes, limitBytes);
    for (const key of keys) this.countAsSent(key, copies);
    return payloads;
  }

  /** Drops messages until at most `keep` are left: first those that were sent most often, then the oldest. */
  prune(keep: number): void {
    this.#retransmits.prune(Math.max(0, keep - this.#unsent.size));
    for (const key of this.#unsent.keys()) {
      if (this.#unsent.size <= keep) return;
      this.#unsent.delete(key);
    }
  }

  /**
   * In a lasting stream, the ring brings news faster than it can be repeated. Old messages would fill the queue
   * and never get their turn. So each new one then takes the place of the one that was sent most often.
   */
  limitBacklog(nowMs: number): void {
    const { size } = this.#retransmits;
    if (size < BACKLOG_COUNT) this.#lastBacklogFreeMs = nowMs;
    const keep = Math.min(
      RETRANSMIT_BACKLOG_LIMIT,
      nowMs - this.#lastBacklogFreeMs > BACKLOG_MS ? size - 1 : size,
    );
    if (keep < size) this.#retransmits.prune(keep);
  }

  reset(): void {
    this.#unsent.clear();
    this.#retransmits.reset();
    this.#duplicateKeys.clear();
  }

  #peekFresh(
    overheadBytes: number,
    limitBytes: number,
  ): { keys: string[]; payloads: Uint8Array[]; freeBytes: number } {
    const fresh = { keys: [] as string[], payloads: [] as Uint8Array[], freeBytes: limitBytes };
    for (const [key, payload] of this.#unsent) {
      // A shorter message that would still fit must not overtake this one.
      if (payload.length + overheadBytes > fresh.freeBytes) break;
      fresh.freeBytes -= payload.length + overheadBytes;
      fresh.keys.push(key);
      fresh.payloads.push(payload);
    }
    return fresh;
  }
}
