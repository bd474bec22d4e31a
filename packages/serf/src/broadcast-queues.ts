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
 * Deviation: with eager gossip, a copy of an event or query that comes back from another member
 * counts as one transmission of our own, except the first copy. News goes along a ring that reaches
 * every member, so a copy that comes back shows that the news is spreading. Where packets are lost,
 * few copies come back, and this member sends all of its own. Copies of a join count likewise.
 *
 * Source: Serf specification §7, §8.3, §15; its weaknesses 10 to 12.
 */
import { TransmitLimitedQueue, type FinishReason } from "@x/gossip-broadcast";
import type { SerfQuantity } from "./core/measure.ts";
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
  /** Receives the length of each queue at every regular check. */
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

/** Remembered keys of repeated news. Beyond it all are forgotten, and one more copy is sent. */
export const OVERHEARD_LIMIT = 1_024;

/** A queue has a *backlog* if this many messages in it have waited to be repeated, for this long. */
const BACKLOG_COUNT = 64;
const BACKLOG_MS = 2_000;

const WAITING = {
  intent: "intents-waiting",
  event: "events-waiting",
  query: "queries-waiting",
} as const;

/** The three queues of one member, and a fourth one for urgent intents. */
export class BroadcastQueues {
  readonly #options: BroadcastQueuesOptions;
  readonly #urgent: TransmitLimitedQueue;
  readonly #queues: Readonly<Record<QueueName, TransmitLimitedQueue>>;
  /** In the reference's order. The leader changes with every packet. */
  readonly #turns: readonly TransmitLimitedQueue[];
  #lead = 0;
  #newsCount = 0;
  #hasNewJoin = false;
  /** Keys of waiting events and queries of which a copy came back. */
  readonly #overheard = { event: new Set<string>(), query: new Set<string>() };
  /** When each queue last had few messages to repeat. */
  readonly #shortMs = { event: 0, query: 0 };
  readonly #pruned: Record<QueueName, number> = { intent: 0, event: 0, query: 0 };
  /** One callback for all messages of a queue, since there are tens of thousands a second. */
  readonly #finished: Readonly<Record<QueueName, (reason: FinishReason) => void>>;

  constructor(options: BroadcastQueuesOptions) {
    this.#options = options;
    const create = (limit?: number): TransmitLimitedQueue =>
      new TransmitLimitedQueue({
        retransmitMultiplier: options.retransmitMultiplier,
        memberCount: options.memberCount,
        maxPayloadBytes: options.payloadBytesLimit,
        ...(limit === undefined ? {} : { limit }),
      });
    const counting =
      (name: QueueName) =>
      (reason: FinishReason): void => {
        if (reason === "pruned") this.#pruned[name] += 1;
      };
    this.#finished = {
      intent: counting("intent"),
      query: counting("query"),
      event: counting("event"),
    };
    this.#urgent = create(URGENT_LIMIT);
    this.#queues = { intent: create(), query: create(), event: create() };
    this.#turns = [this.#queues.intent, this.#queues.query, this.#queues.event];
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

  /** @returns the number of messages queued since the last call. If any, gossip at once. */
  takeNewsCount(): number {
    const newsCount = this.#newsCount;
    this.#newsCount = 0;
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
    this.#newsCount += 1;
    const key = keyOf(intent);
    this.#queues.intent.remove(key);
    this.#urgent.enqueue({ key, payload, finished: () => finished() });
  }

  queueIntent(intent: IntentSubject, payload: Uint8Array): void {
    this.queueNews("intent", payload, keyOf(intent));
  }

  /** Queues a join intent. It is not urgent: SWIM spreads the same member's arrival quickly. */
  queueJoin(intent: IntentSubject, payload: Uint8Array): void {
    if (this.#queue("intent", payload, keyOf(intent))) this.#hasNewJoin = true;
  }

  /** @param key - identifies this event or query. */
  queueNews(queue: QueueName, payload: Uint8Array, key: string): void {
    if (!this.#queue(queue, payload, key)) return;
    this.#newsCount += 1;
    if (queue !== "intent" && this.#options.isOverhearing) this.#limitBacklog(queue);
  }

  /** Whether `overhear` would have an effect. O(1). */
  mayOverhear(queue: "event" | "query"): boolean {
    return this.#options.isOverhearing && this.#queues[queue].size > 0;
  }

  /** Another member sent us a copy of this event or query. Ignored unless it still waits here. */
  overhear(queue: "event" | "query", key: string): void {
    const overheard = this.#overheard[queue];
    // The first copy does not count, since it may be the only one that arrived. Nor does a copy of
    // news that we have not sent yet: it still has to go along the ring.
    const worth = overheard.has(key) ? 1 : 0;
    if (!this.mayOverhear(queue) || !this.#queues[queue].overhear(key, worth, 1)) {
      overheard.delete(key);
      return;
    }
    if (overheard.size >= OVERHEARD_LIMIT) overheard.clear();
    overheard.add(key);
  }

  /** Another member sent us a copy of the newest intent about this member, which is a join. */
  overhearJoin(intent: IntentSubject): void {
    if (this.#options.isOverhearing) this.#queues.intent.overhear(keyOf(intent), 1, 1);
  }

  /** Fills one packet. The head of this file describes the order. */
  take(overheadBytes: number, limitBytes: number): Uint8Array[] {
    const taken = this.#urgent.take(overheadBytes, limitBytes);
    let freeBytes = limitBytes - bytesWith(taken, overheadBytes);
    const { length } = this.#turns;
    const lead = this.#lead;
    let hasMovedOn = false;
    for (let turn = 0; turn < length && freeBytes > overheadBytes; turn += 1) {
      const index = (lead + turn) % length;
      const queue = this.#turns[index];
      if (queue === undefined || queue.size === 0) continue;
      const part = queue.take(overheadBytes, freeBytes);
      if (part.length === 0) continue;
      // The queue after the first one that had something to send leads the next packet.
      if (!hasMovedOn) this.#lead = (index + 1) % length;
      hasMovedOn = true;
      freeBytes -= bytesWith(part, overheadBytes);
      for (const payload of part) taken.push(payload);
    }
    return taken;
  }

  /** As `take`, but only events and queries that were in no packet yet. They count as sent `handOuts` times. */
  takeFresh(overheadBytes: number, limitBytes: number, handOuts: number): Uint8Array[] {
    const choice = { isOverheard: false, handOuts };
    const { event, query } = this.#queues;
    if (query.freshSize === 0) return event.takeFresh(choice, overheadBytes, limitBytes);
    const queries = query.takeFresh(choice, overheadBytes, limitBytes);
    const freeBytes = limitBytes - bytesWith(queries, overheadBytes);
    return [...queries, ...event.takeFresh(choice, overheadBytes, freeBytes)];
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
    // Copies of news that has left the queue no longer matter.
    for (const name of ["event", "query"] as const) {
      if (this.#queues[name].size === 0) this.#overheard[name].clear();
    }
    if (this.isAlone) this.clear();
  }

  /** Empties all queues. Callers that wait are informed. */
  clear(): void {
    this.#urgent.reset();
    for (const queue of this.#turns) queue.reset();
    for (const keys of Object.values(this.#overheard)) keys.clear();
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
    queue.enqueue({ key, payload, finished: this.#finished[name] });
    const limit = this.#options.depthLimit();
    if (queue.size > limit) queue.prune(limit);
    return true;
  }

  /**
   * In a lasting stream, the ring brings news faster than it can be repeated. Old messages would fill the queue
   * and never get their turn. So each new one then takes the place of the one that was sent most often.
   */
  #limitBacklog(name: "event" | "query"): void {
    const queue = this.#queues[name];
    const nowMs = this.#options.nowMs();
    if (queue.size - queue.freshSize < BACKLOG_COUNT) this.#shortMs[name] = nowMs;
    if (nowMs - this.#shortMs[name] <= BACKLOG_MS) return;
    queue.prune(queue.size - 1);
    // It was sent, so it is not reported as dropped.
    this.#pruned[name] -= 1;
  }

  /** Whether there is no other member. */
  get isAlone(): boolean {
    return this.#options.memberCount() <= 1;
  }
}

function keyOf({ node, prune }: IntentSubject): string {
  return prune === true ? `${node}\n` : node;
}

function bytesWith(payloads: readonly Uint8Array[], overheadBytes: number): number {
  let bytes = 0;
  for (const payload of payloads) bytes += payload.length + overheadBytes;
  return bytes;
}
