/**
 * The news that this member still has to send: intents, queries and user events, in three queues.
 *
 * The reference fills packets with intents first, then queries, then events, so a storm of joins
 * delays user events until it is over. Here the queues take turns. Each packet has a leading queue,
 * which is served first; the others share the space that is left, and the next packet has another
 * leader. With little news the order is the reference's. What this member itself waits for (its
 * leave, a force-leave) always goes first.
 *
 * Deviation: the turns; the length of a queue is limited when something is added, not every 30
 * seconds; a newer intent about a member replaces an older one; the retransmit limit counts only
 * members that can hear; nothing is queued while there is no other member.
 *
 * Deviation: with eager gossip, a copy of a join that comes back from another member counts as one
 * transmission of our own. `fifo-broadcast-queue.ts` has a similar rule for events and queries.
 *
 * Source: Serf specification §7, §8.3, §15; its weaknesses 10 to 12.
 */
import { TransmitLimitedQueue } from "@x/gossip-broadcast";
import type { NewsVerdict } from "@x/swim";
import type { SerfQuantity } from "./core/metric-types.ts";
import { unshareBytes } from "./core/unshare-bytes.ts";
import { FifoBroadcastQueue } from "./fifo-broadcast-queue.ts";
import type { QueueName, SerfReport } from "./serf-report.ts";

/** What the queues need to know about their member. */
export interface BroadcastQueuesOptions {
  readonly retransmitMultiplier: number;
  /** Members that can hear, including this one. */
  readonly memberCount: () => number;
  /** How many broadcasts each queue may hold. Read when something is queued. */
  readonly depthLimit: () => number;
  readonly depthWarning: number;
  /** The longest message that fits into a packet of this member. */
  readonly payloadBytesLimit: number;
  /** Whether copies heard from others reduce our own transmissions. Only true with eager gossip. */
  readonly isOverhearing: boolean;
  /** The time of the current call. */
  readonly nowMs: () => number;
  readonly report: (report: SerfReport) => void;
  /** Receives the length of each queue at every regular check, and that of each forwarded message. */
  readonly measure?: (quantity: SerfQuantity, value: number) => void;
}

/** The member an intent is about. A newer intent with the same subject replaces the older one. */
export interface IntentSubject {
  readonly node: string;
  /** Forget the member at once. Only another intent with `prune` can replace this one. */
  readonly prune?: boolean;
}

/** Own intents that a caller waits for: one leave, and force-leaves typed by people. */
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
  /** In the reference's order. The leader changes with every packet. */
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

  /** Whether anything waits. O(1). */
  get hasAny(): boolean {
    const { event, intent, query } = this.#queues;
    return this.#urgent.size + event.size + intent.size + query.size > 0;
  }

  /** Whether something waits that was in no packet yet. O(1). */
  get hasFresh(): boolean {
    const { event, intent, query } = this.#queues;
    return this.#urgent.freshSize + event.freshSize + intent.freshSize + query.freshSize > 0;
  }

  /** Whether an event waits that was in no packet yet. */
  get hasFreshEvents(): boolean {
    return this.#queues.event.freshSize > 0 && !this.isAlone;
  }

  /** How much of the queue for events is taken by those that were in no packet yet; 0 to 1. */
  get unsentEventShare(): number {
    return this.#queues.event.freshSize / this.#options.depthLimit();
  }

  /** @returns the number of own messages queued since the last call. If any, gossip at once. */
  takeLocalBroadcastCount(): number {
    const newsCount = this.#localBroadcastCount;
    this.#localBroadcastCount = 0;
    return newsCount;
  }

  /** @returns whether a join was queued since the last call. It may wait for the next round. */
  takeNewJoin(): boolean {
    const hadNews = this.#hasNewJoin;
    this.#hasNewJoin = false;
    return hadNews;
  }

  /** Queues an intent that a caller waits for. `finished`: called once it is sent or dropped. */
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

  /** Queues a join intent. It is not urgent: SWIM spreads the same member's arrival quickly. */
  queueJoin(intent: IntentSubject, payload: Uint8Array): void {
    if (this.#queue("intent", payload, intentKey(intent))) this.#hasNewJoin = true;
  }

  /** Queues news of this member. @param key - identifies the message. */
  queueLocal(queue: QueueName, payload: Uint8Array, key: string): void {
    if (this.#queue(queue, payload, key)) this.#localBroadcastCount += 1;
  }

  /** Queues a copy of news that another member has sent us. @returns the verdict for SWIM. */
  forward(queue: QueueName, received: Uint8Array, key: string): NewsVerdict {
    if (!this.#queue(queue, unshareBytes(received), key)) return NOT_FORWARDED;
    const countAsSent = (): void => {
      this.#options.measure?.("message-sent-bytes", received.length);
      this.#queues[queue].countAsSent(key);
    };
    return { kind: "new", countAsSent };
  }

  /** Another member sent us a copy of this event or query. @returns the verdict for SWIM. */
  noteDuplicate(queue: "event" | "query", key: string): NewsVerdict {
    if (this.#options.isOverhearing) this.#queues[queue].noteDuplicate(key);
    return DUPLICATE;
  }

  /** Another member sent us a copy of the newest intent about this member, which is a join. */
  noteDuplicateJoin(intent: IntentSubject): void {
    if (this.#options.isOverhearing) this.#queues.intent.overhear(intentKey(intent), 1, 1);
  }

  /** Fills one packet: first with what this member waits for, then from the queues, which take turns to lead. */
  take(overheadBytes: number, limitBytes: number): Uint8Array[] {
    const taken = this.#urgent.take(overheadBytes, limitBytes);
    let freeBytes = limitBytes - totalBytesWithOverhead(taken, overheadBytes);
    const { length } = this.#roundRobinOrder;
    const lead = this.#leadIndex;
    let hasMovedOn = false;
    for (let turn = 0; turn < length && freeBytes > overheadBytes; turn += 1) {
      const index = (lead + turn) % length;
      const queue = this.#roundRobinOrder[index];
      if (queue === undefined || queue.size === 0) continue;
      const part = queue.take(overheadBytes, freeBytes);
      if (part.length === 0) continue;
      // The queue after the first one that had something to send leads the next packet.
      if (!hasMovedOn) this.#leadIndex = (index + 1) % length;
      hasMovedOn = true;
      freeBytes -= totalBytesWithOverhead(part, overheadBytes);
      for (const payload of part) taken.push(payload);
    }
    return taken;
  }

  /** As `take`, but only events and queries that were in no packet yet. They count as sent `copies` times. */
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

  /** Empties all queues. Callers that wait are informed. */
  clear(): void {
    this.#urgent.reset();
    for (const queue of this.#roundRobinOrder) queue.reset();
  }

  /** @returns whether it was queued. */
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
      if (this.#options.isOverhearing) queue.limitBacklog(this.#options.nowMs());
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
