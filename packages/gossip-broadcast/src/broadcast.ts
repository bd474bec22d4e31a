/**
 * A rumour: its bytes, which rumours it replaces, and a hook that is called when it leaves the queue.
 *
 * Read next: `transmit-limited-queue.ts`.
 */

/**
 * Why a rumour left the queue.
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
 * One rumour. There are three kinds:
 *
 * - *named* (has a `key`): replaces the waiting rumour with the same key;
 * - *unnamed* (has `invalidates`, but no `key`): replaces the waiting unnamed rumours that `invalidates` chooses;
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
   * What the news is about. With an empty key, a rumour may replace unnamed ones, but is never replaced.
   */
  readonly key?: string;
  /**
   * Whether this rumour replaces `other`, a waiting unnamed one. It is called for every waiting unnamed rumour,
   * so `enqueue` takes O(unnamed rumours): prefer `key`. It must be a pure function. It is ignored if there
   * is a `key` that is not empty.
   */
  readonly invalidates?: (other: Broadcast) => boolean;
  /**
   * Called exactly once, after the rumour has left the queue for any reason. It may call the queue.
   */
  readonly finished?: (reason: FinishReason) => void;
}
