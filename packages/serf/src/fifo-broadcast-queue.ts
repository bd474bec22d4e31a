/**
 * A broadcast queue for user events or queries. First transmissions are in FIFO order, and
 * retransmissions go through a standard `TransmitLimitedQueue`.
 *
 * Deviation: HashiCorp Serf sends the longest and newest message first, so a burst of messages goes
 * out in reverse order.
 *
 * Deviation: with eager gossip, each received duplicate after the first counts towards the
 * message's retransmit limit. The broadcast tree reaches every member, so duplicates show that the
 * message is spreading. Under packet loss few duplicates arrive, so this member still makes the
 * full number of retransmissions.
 *
 * Source: Serf specification §7.
 */
import { TransmitLimitedQueue, type TransmitLimitedQueueOptions } from "@x/gossip-broadcast";

/**
 * The maximum size of `#duplicateKeys`, the set of messages for which a duplicate has arrived. A
 * full set is cleared. This is nearly harmless: the next duplicate of each message is mistaken for
 * its first, which is not counted, so the message is transmitted once more.
 */
const DUPLICATE_KEY_LIMIT = 1_024;

/**
 * The queue counts as backlogged once the number of messages awaiting retransmission has stayed at
 * or above `BACKLOG_COUNT` for longer than `BACKLOG_MS`.
 */
const BACKLOG_COUNT = 64;
const BACKLOG_MS = 2_000;
/**
 * The maximum number of messages that may await retransmission. Keeping more would not help,
 * because HashiCorp Serf rejects messages that are more than 512 Lamport times old.
 */
const RETRANSMIT_BACKLOG_LIMIT = 512;

/** A broadcast queue that makes first transmissions in insertion order. */
export class FifoBroadcastQueue {
  /** Messages that have never been sent, by key, oldest first. */
  readonly #unsent = new Map<string, Uint8Array>();
  /** The keys in `#unsent` of the messages that originate on this member. */
  readonly #unsentLocalKeys = new Set<string>();
  readonly #retransmits: TransmitLimitedQueue;
  /** The keys of queued messages for which a duplicate has been received. */
  readonly #duplicateKeys = new Set<string>();
  /** The last time at which fewer than `BACKLOG_COUNT` retransmissions were queued. */
  #lastBacklogFreeMs = 0;

  constructor(options: TransmitLimitedQueueOptions) {
    this.#retransmits = new TransmitLimitedQueue(options);
  }

  get size(): number {
    return this.#unsent.size + this.#retransmits.size;
  }

  /** The number of messages that have never been sent. */
  get freshSize(): number {
    return this.#unsent.size;
  }

  /** The number of messages that `markLocal` has marked and that have never been sent. */
  get localFreshSize(): number {
    return this.#unsentLocalKeys.size;
  }

  /** Records that an unsent message originates on this member. */
  markLocal(key: string): void {
    if (this.#unsent.has(key)) this.#unsentLocalKeys.add(key);
  }

  /** Queues a message for its first transmission. `key` identifies the message. */
  add(key: string, payload: Uint8Array): void {
    if (this.#retransmits.size === 0) this.#duplicateKeys.clear();
    this.#unsent.set(key, payload);
  }

  /** Moves a message to the retransmit queue after its first transmission to `copies` members. */
  countAsSent(key: string, copies: number = 1): void {
    const payload = this.#unsent.get(key);
    if (payload === undefined) return;
    this.#unsent.delete(key);
    this.#unsentLocalKeys.delete(key);
    this.#retransmits.enqueue({ key, payload });
    this.#retransmits.countAsSent(key, copies);
  }

  /**
   * Counts a received duplicate towards the message's retransmit limit. Has no effect unless the
   * message awaits retransmission.
   */
  noteDuplicate(key: string): void {
    // A single duplicate does not show that the message is spreading, because all other copies may
    // have been lost. The first duplicate therefore counts as zero transmissions.
    if (!this.#retransmits.overhear(key, this.#duplicateKeys.has(key) ? 1 : 0)) {
      this.#duplicateKeys.delete(key);
      return;
    }
    if (this.#duplicateKeys.size >= DUPLICATE_KEY_LIMIT) this.#duplicateKeys.clear();
    this.#duplicateKeys.add(key);
  }

  /** Fills one packet with unsent messages first, then with retransmissions. */
  take(overheadBytes: number, limitBytes: number): Uint8Array[] {
    const { keys, payloads, freeBytes } = this.#peekFresh(overheadBytes, limitBytes);
    const retransmissions = this.#retransmits.take(overheadBytes, freeBytes);
    for (const key of keys) this.countAsSent(key);
    return [...payloads, ...retransmissions];
  }

  /**
   * Fills one packet with messages that have never been sent. `copies` is the number of recipients,
   * each of which counts as one transmission.
   */
  takeFresh(overheadBytes: number, limitBytes: number, copies: number): Uint8Array[] {
    const { keys, payloads } = this.#peekFresh(overheadBytes, limitBytes);
    for (const key of keys) this.countAsSent(key, copies);
    return payloads;
  }

  /**
   * Drops messages until at most `keep` remain: the most transmitted first, then the oldest unsent.
   */
  prune(keep: number): void {
    this.#retransmits.prune(Math.max(0, keep - this.#unsent.size));
    for (const key of this.#unsent.keys()) {
      if (this.#unsent.size <= keep) return;
      this.#unsent.delete(key);
      this.#unsentLocalKeys.delete(key);
    }
  }

  /**
   * Sheds retransmissions under sustained load, when messages arrive faster than they can be
   * retransmitted. While the queue is backlogged, each new message evicts the most transmitted
   * message, so that stale messages do not fill the queue.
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
    this.#unsentLocalKeys.clear();
    this.#retransmits.reset();
    this.#duplicateKeys.clear();
  }

  #peekFresh(
    overheadBytes: number,
    limitBytes: number,
  ): { keys: string[]; payloads: Uint8Array[]; freeBytes: number } {
    const fresh = { keys: [] as string[], payloads: [] as Uint8Array[], freeBytes: limitBytes };
    for (const [key, payload] of this.#unsent) {
      // Stop at the first message that does not fit, to preserve FIFO order.
      if (payload.length + overheadBytes > fresh.freeBytes) break;
      fresh.freeBytes -= payload.length + overheadBytes;
      fresh.keys.push(key);
      fresh.payloads.push(payload);
    }
    return fresh;
  }
}
