/**
 * The outbound gossip queues for intents, queries and user events, scheduled round-robin.
 *
 * HashiCorp Serf (`GetBroadcasts` in `delegate.go`) fills each packet with intents, then queries,
 * then events, so a join storm starves user events. Here a different queue goes first in each
 * packet, and the remaining queues share the space that is left. Under light load the order matches
 * HashiCorp Serf. A local leave or force-leave always has top priority.
 *
 * Deviation: besides round-robin scheduling, these queues differ as follows.
 * - The depth limit is enforced on every insert instead of every 30 seconds.
 * - A newer intent about a member replaces the older intent.
 * - The retransmit limit ignores members that have failed or left.
 * - Nothing is queued while this member has no peers.
 *
 * Deviation: with eager gossip, receiving a duplicate of a join intent counts as one local
 * transmission. `fifo-broadcast-queue.ts` has a similar rule for events and queries.
 *
 * Source: Serf specification §7, §8.3, §15; its weaknesses 10 to 12.
 */
import { TransmitLimitedQueue } from "@x/gossip-broadcast";
import type { NewsVerdict } from "@x/swim";
import type { SerfQuantity } from "./core/metric-types.ts";
import { unshareBytes } from "./core/unshare-bytes.ts";
import { FifoBroadcastQueue } from "./fifo-broadcast-queue.ts";
import type { QueueName, SerfReport } from "./serf-report.ts";

/** The settings and callbacks of `BroadcastQueues`. */
export interface BroadcastQueuesOptions {
  readonly retransmitMultiplier: number;
  /** Returns the number of live members, including the local member. */
  readonly memberCount: () => number;
  /** How many broadcasts each queue may hold. Read when something is queued. */
  readonly depthLimit: () => number;
  readonly depthWarning: number;
  /** The longest message that fits into a packet of this member. */
  readonly payloadBytesLimit: number;
  /** Whether received duplicates count as local transmissions. Only true with eager gossip. */
  readonly countsDuplicates: boolean;
  /** The time of the current call. */
  readonly nowMs: () => number;
  readonly report: (report: SerfReport) => void;
  /** Receives the queue depths at each periodic check, and the size of each forwarded message. */
  readonly measure?: (quantity: SerfQuantity, value: number) => void;
}

/** The member an intent is about. A newer intent with the same subject replaces the older one. */
export interface IntentSubject {
  readonly node: string;
  /**
   * Removes the member immediately. A prune intent can only be replaced by another prune intent.
   */
  readonly prune?: boolean;
}

/**
 * The capacity of the urgent queue, which holds only the local leave and operators' force-leaves.
 */
const URGENT_LIMIT = 1_024;

/** The verdict on a message that SWIM must not forward. */
export const NOT_FORWARDED: NewsVerdict = { kind: "refused" };
const DUPLICATE: NewsVerdict = { kind: "duplicate" };

const WAITING = {
  intent: "intents-waiting",
  event: "events-waiting",
  query: "queries-waiting",
} as const;

/** The three queues of one member, and a fourth one for urgent intents. */
export class BroadcastQueues {
  readonly #options: BroadcastQueuesOptions;
  readonly #urgent: TransmitLimitedQueue;
  readonly #queues: {
    readonly intent: TransmitLimitedQueue;
    readonly query: FifoBroadcastQueue;
    readonly event: FifoBroadcastQueue;
  };
  /** The queues in HashiCorp Serf's priority order. The starting index rotates with each packet. */
  readonly #roundRobinOrder: readonly (TransmitLimitedQueue | FifoBroadcastQueue)[];
  #leadIndex = 0;
  #localBroadcastCount = 0;
  #hasNewJoin = false;
  readonly #pruned: Record<QueueName, number> = { intent: 0, event: 0, query: 0 };

  constructor(options: BroadcastQueuesOptions) {
    const { memberCount, payloadBytesLimit, retransmitMultiplier } = options;
    const shared = { retransmitMultiplier, memberCount, maxPayloadBytes: payloadBytesLimit };
    this.#options = options;
    this.#urgent = new TransmitLimitedQueue({ ...shared, limit: URGENT_LIMIT });
    this.#queues = {
      intent: new TransmitLimitedQueue(shared),
      query: new FifoBroadcastQueue(shared),
      event: new FifoBroadcastQueue(shared),
    };
    this.#roundRobinOrder = [this.#queues.intent, this.#queues.query, this.#queues.event];
  }

  get payloadBytesLimit(): number {
    return this.#options.payloadBytesLimit;
  }

  depth(queue: QueueName): number {
    return this.#queues[queue].size + (queue === "intent" ? this.#urgent.size : 0);
  }

  /** Whether any message is queued. O(1). */
  get hasAny(): boolean {
    const { event, intent, query } = this.#queues;
    return this.#urgent.size + event.size + intent.size + query.size > 0;
  }

  /** Whether any queued message has never been sent. O(1). */
  get hasFresh(): boolean {
    const { event, intent, query } = this.#queues;
    return this.#urgent.freshSize + event.freshSize + intent.freshSize + query.freshSize > 0;
  }

  /** Whether any queued user event has never been sent. */
  get hasFreshEvents(): boolean {
    return this.#queues.event.freshSize > 0 && !this.isAlone;
  }

  /** The fraction of the event queue's capacity used by unsent events, from 0 to 1. */
  get unsentEventShare(): number {
    return this.#queues.event.freshSize / this.#options.depthLimit();
  }

  /** Returns and resets the count of new local broadcasts, which should be gossiped immediately. */
  takeLocalBroadcastCount(): number {
    const count = this.#localBroadcastCount;
    this.#localBroadcastCount = 0;
    return count;
  }

  /**
   * Returns whether a join intent was queued since the last call. Joins can wait for the next
   * round.
   */
  takeNewJoin(): boolean {
    const hadNewJoin = this.#hasNewJoin;
    this.#hasNewJoin = false;
    return hadNewJoin;
  }

  /** Queues an intent with top priority, and calls `finished` once it has been sent or dropped. */
  queueUrgent(intent: IntentSubject, payload: Uint8Array, finished: () => void): void {
    if (this.isAlone) {
      finished();
      return;
    }
    this.#localBroadcastCount += 1;
    const key = intentKey(intent);
    this.#queues.intent.remove(key);
    this.#urgent.enqueue({ key, payload, finished: () => finished() });
  }

  queueIntent(intent: IntentSubject, payload: Uint8Array): void {
    this.queueLocal("intent", payload, intentKey(intent));
  }

  /** Queues a join intent at normal priority, because SWIM already spreads the join quickly. */
  queueJoin(intent: IntentSubject, payload: Uint8Array): void {
    if (this.#queue("intent", payload, intentKey(intent))) this.#hasNewJoin = true;
  }

  /** Queues a broadcast that originates on this member. `key` identifies the message. */
  queueLocal(queue: QueueName, payload: Uint8Array, key: string): void {
    if (this.#queue(queue, payload, key)) this.#localBroadcastCount += 1;
  }

  /** Queues a received message for rebroadcast, and returns the verdict for SWIM. */
  forward(queue: QueueName, received: Uint8Array, key: string): NewsVerdict {
    if (!this.#queue(queue, unshareBytes(received), key)) return NOT_FORWARDED;
    const countAsSent = (): void => {
      this.#options.measure?.("message-sent-bytes", received.length);
      this.#queues[queue].countAsSent(key);
    };
    return { kind: "new", countAsSent };
  }

  /** Counts a received duplicate of an event or query, and returns the verdict for SWIM. */
  noteDuplicate(queue: "event" | "query", key: string): NewsVerdict {
    if (this.#options.countsDuplicates) this.#queues[queue].noteDuplicate(key);
    return DUPLICATE;
  }

  /** Counts a received duplicate of a member's latest join intent as one transmission. */
  noteDuplicateJoin(intent: IntentSubject): void {
    if (this.#options.countsDuplicates) this.#queues.intent.overhear(intentKey(intent), 1, 1);
  }

  /**
   * Fills one packet with urgent intents first, then from the other queues in round-robin order.
   */
  take(overheadBytes: number, limitBytes: number): Uint8Array[] {
    const taken = this.#urgent.take(overheadBytes, limitBytes);
    let freeBytes = limitBytes - totalBytesWithOverhead(taken, overheadBytes);
    const { length } = this.#roundRobinOrder;
    const lead = this.#leadIndex;
    let hasRotated = false;
    for (let turn = 0; turn < length && freeBytes > overheadBytes; turn += 1) {
      const index = (lead + turn) % length;
      const queue = this.#roundRobinOrder[index];
      if (queue === undefined || queue.size === 0) continue;
      const part = queue.take(overheadBytes, freeBytes);
      if (part.length === 0) continue;
      // The next packet starts one queue after the first queue that contributed to this packet.
      if (!hasRotated) this.#leadIndex = (index + 1) % length;
      hasRotated = true;
      freeBytes -= totalBytesWithOverhead(part, overheadBytes);
      for (const payload of part) taken.push(payload);
    }
    return taken;
  }

  /**
   * Like `take`, but takes only unsent events and queries, and counts each as sent `copies` times.
   */
  takeFresh(overheadBytes: number, limitBytes: number, copies: number): Uint8Array[] {
    const { event, query } = this.#queues;
    const queries = query.takeFresh(overheadBytes, limitBytes, copies);
    const freeBytes = limitBytes - totalBytesWithOverhead(queries, overheadBytes);
    return [...queries, ...event.takeFresh(overheadBytes, freeBytes, copies)];
  }

  /** Reports long queues and dropped messages; empties all queues if no other member is left. */
  check(): void {
    for (const name of ["intent", "event", "query"] as const) {
      const depth = this.depth(name);
      this.#options.measure?.(WAITING[name], depth);
      if (depth >= this.#options.depthWarning) {
        this.#options.report({ kind: "queue-deep", queue: name, depth });
      }
      const droppedCount = this.#pruned[name];
      if (droppedCount > 0) {
        this.#pruned[name] = 0;
        this.#options.report({ kind: "queue-pruned", queue: name, droppedCount });
      }
    }
    if (this.isAlone) this.clear();
  }

  /** Empties all queues, and calls the `finished` callback of each urgent intent. */
  clear(): void {
    this.#urgent.reset();
    for (const queue of this.#roundRobinOrder) queue.reset();
  }

  /** Returns whether the message was queued. */
  #queue(name: QueueName, payload: Uint8Array, key: string): boolean {
    // Members that join later receive intents and events in the push/pull of their join.
    if (this.isAlone) return false;
    if (payload.length > this.#options.payloadBytesLimit) {
      this.#options.report({ kind: "broadcast-too-large", queue: name, bytes: payload.length });
      return false;
    }
    const queue = this.#queues[name];
    if (queue instanceof FifoBroadcastQueue) {
      queue.add(key, payload);
      if (this.#options.countsDuplicates) queue.limitBacklog(this.#options.nowMs());
    } else queue.enqueue({ key, payload });
    const limit = this.#options.depthLimit();
    if (queue.size > limit) {
      this.#pruned[name] += queue.size - limit;
      queue.prune(limit);
    }
    return true;
  }

  /** Whether there is no other member. */
  get isAlone(): boolean {
    return this.#options.memberCount() <= 1;
  }
}

/** The key of an intent in its queue. */
export function intentKey({ node, prune }: IntentSubject): string {
  return prune === true ? `${node}\n` : node;
}

function totalBytesWithOverhead(payloads: readonly Uint8Array[], overheadBytes: number): number {
  let bytes = 0;
  for (const payload of payloads) bytes += payload.length + overheadBytes;
  return bytes;
}
