/**
 * A broadcast: its bytes, which broadcasts it replaces, and a hook that is called when it leaves the queue.
 *
 * Read next: `transmit-limited-queue.ts`.
 */

/**
 * Why a broadcast left the queue.
 *
 * - `transmitted` – it was taken as often as the retransmit limit says. It may still not have arrived.
 * - `overheard` – others repeated it so often that the limit was reached together with our own transmits.
 * - `invalidated` – newer news replaced it, or `remove` was called.
 * - `pruned` – there were too many, and this one was the last in order.
 * - `reset` – `reset` was called.
 * - `too-large` – it was never queued, because it is longer than `maxPayloadBytes`.
 */
export type FinishReason =
  | "transmitted"
  | "overheard"
  | "invalidated"
  | "pruned"
  | "reset"
  | "too-large";

/**
 * A message to disseminate by gossip. There are three kinds:
 *
 * - *named* (has a `key`): replaces the waiting broadcast with the same key;
 * - *unnamed* (has `invalidates`, but no `key`): replaces the waiting unnamed broadcasts that `invalidates` chooses;
 * - *unique* (has neither): replaces nothing and is never replaced.
 *
 * Source: broadcast queue specification §1.
 */
export interface Broadcast {
  /**
   * The message. It is not copied, so do not change the bytes afterwards. Its length is read once, when it is
   * queued.
   */
  readonly payload: Uint8Array;
  /**
   * Identifies the subject of the broadcast. A broadcast with an empty key can invalidate unnamed
   * broadcasts, but is never invalidated itself.
   */
  readonly key?: string;
  /**
   * Whether this broadcast invalidates `other`, a queued unnamed broadcast. Prefer `key`, because
   * `enqueue` calls this for every queued unnamed broadcast, which takes linear time. It must be a
   * pure function, and is ignored if `key` is non-empty.
   */
  readonly invalidates?: (other: Broadcast) => boolean;
  /**
   * Called exactly once, after the broadcast leaves the queue for any reason. It may call back into
   * the queue.
   */
  readonly finished?: (reason: FinishReason) => void;
}
