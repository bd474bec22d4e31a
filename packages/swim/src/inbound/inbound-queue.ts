/**
 * Received claims and user messages that wait to be handled. Alive claims go first.
 *
 * Pings and acks are never queued: they are handled at once. Alive claims go first, so that a refutation that
 * arrived together with accusations still comes in time.
 *
 * Deviation: the reference handles the newest message of each queue first, which reverses the order of user
 * messages. Here each queue keeps the order of arrival.
 *
 * Source: behaviour specification §14.
 */
import type { Endpoint } from "../endpoint.ts";
import type { AliveMessage, DeadMessage, SuspectMessage, UserMessage } from "../wire/index.ts";

/** The kinds of messages that are queued. */
export type QueuedMessage = AliveMessage | SuspectMessage | DeadMessage | UserMessage;

/** A received datagram. All its messages share this object. */
export interface InboundDatagram {
  readonly source: Endpoint;
  /** Whether it had a ping or an answer to one. */
  isProbe: boolean;
}

export interface InboundItem {
  readonly message: QueuedMessage;
  /** The received bytes, with the type byte, to forward them unchanged. */
  readonly encoded: Uint8Array;
  readonly datagram: InboundDatagram;
}

/** Two queues with a limit. A message that arrives when its queue is full is dropped. */
export class InboundQueue {
  readonly #limit: number;
  readonly #alive = new Fifo();
  readonly #other = new Fifo();

  /** @param limit - the most messages in each of the two queues. */
  constructor(limit: number) {
    this.#limit = limit;
  }

  get size(): number {
    return this.#alive.size + this.#other.size;
  }

  /** @returns whether there was room. */
  offer(item: InboundItem): boolean {
    const queue = item.message.kind === "alive" ? this.#alive : this.#other;
    if (queue.size >= this.#limit) return false;
    queue.push(item);
    return true;
  }

  /** Removes and returns the next one. */
  take(): InboundItem | undefined {
    return this.#alive.shift() ?? this.#other.shift();
  }

  clear(): void {
    this.#alive.clear();
    this.#other.clear();
  }
}

/** A queue made of two stacks: one is filled, the other, in reverse order, is emptied. O(1) on average. */
class Fifo {
  #arrived: InboundItem[] = [];
  #ready: InboundItem[] = [];

  get size(): number {
    return this.#arrived.length + this.#ready.length;
  }

  push(item: InboundItem): void {
    this.#arrived.push(item);
  }

  shift(): InboundItem | undefined {
    if (this.#ready.length === 0) {
      if (this.#arrived.length <= 1) return this.#arrived.pop();
      const emptied = this.#ready;
      this.#ready = this.#arrived.reverse();
      this.#arrived = emptied;
    }
    return this.#ready.pop();
  }

  clear(): void {
    this.#arrived.length = 0;
    this.#ready.length = 0;
  }
}
