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
import { BoundedQueue } from "../core/bounded-queue.ts";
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
  readonly #alive: BoundedQueue<InboundItem>;
  readonly #other: BoundedQueue<InboundItem>;

  /** @param limit - the most messages in each of the two queues. */
  constructor(limit: number) {
    this.#alive = new BoundedQueue({ count: limit });
    this.#other = new BoundedQueue({ count: limit });
  }

  get size(): number {
    return this.#alive.length + this.#other.length;
  }

  /** @returns whether there was room. */
  offer(item: InboundItem): boolean {
    const queue = item.message.kind === "alive" ? this.#alive : this.#other;
    return queue.offer(item) === "queued";
  }

  /** Removes and returns the next one. */
  take(): InboundItem | undefined {
    return this.#alive.take() ?? this.#other.take();
  }

  clear(): void {
    this.#alive.clear();
    this.#other.clear();
  }
}
