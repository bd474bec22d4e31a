/**
 * A broadcast queue for gossip protocols, which transmits each message λ·log n times.
 *
 * Suggested reading order: `broadcast.ts` (the queue items), `transmit-limited-queue.ts` (the
 * queue), `retransmit-limit.ts` (the formula) and `transmit-tier.ts` (the underlying AVL tree).
 *
 * @packageDocumentation
 */
export type { Broadcast, FinishReason } from "./broadcast.ts";
export { InvariantError } from "./errors.ts";
export { retransmitLimit } from "./retransmit-limit.ts";
export {
  DEFAULT_MAX_PAYLOAD_BYTES,
  DEFAULT_QUEUE_LIMIT,
  TransmitLimitedQueue,
  type TransmitLimitedQueueOptions,
} from "./transmit-limited-queue.ts";
