/** Tells the owners of rumours that these have left the queue. */
import type { FinishReason } from "./broadcast.ts";
import type { QueuedBroadcast } from "./transmit-tier.ts";

/** Rumours that have left the queue for the same reason. */
interface Ending {
  readonly items: readonly QueuedBroadcast[];
  readonly reason: FinishReason;
}

/**
 * Calls all `finished` hooks, even if one of them throws. Otherwise one error would make other callers wait
 * for ever. The first error is thrown at the end.
 */
export function notifyAll(...endings: readonly Ending[]): void {
  const mistakes: unknown[] = [];
  for (const { items, reason } of endings) {
    for (const item of items) {
      try {
        item.broadcast.finished?.(reason);
      } catch (error) {
        mistakes.push(error);
      }
    }
  }
  if (mistakes.length > 0) throw mistakes[0];
}
