/**
 * Keeps a member `leaving` until it has finished its work. Peers give such a member no new keys, but
 * still wait for its responses.
 *
 * Deviation: HashiCorp Serf leaves without regard to the queries that it is handling.
 */
import type { Timer } from "@x/support";
import type { SerfContext } from "../serf-context.ts";

/** The longest that a leave waits for the member's work. */
export const HOLD_LIMIT_MS = 10_000;

/** Calls `finished` when the work is done. `hasWaited` is false if there was none. */
export type PendingWork = (finished: (hasWaited: boolean) => void) => void;

interface HoldSteps {
  /** Broadcasts a new leave intent. */
  readonly repeatIntent: () => void;
  readonly released: (hasWaited: boolean) => void;
}

/** Waits for `work`, for at most {@link HOLD_LIMIT_MS}. */
export function holdLeave(context: SerfContext, work: PendingWork, steps: HoldSteps): void {
  const { options, registry, timers } = context;
  let repeatTimer: Timer | undefined;
  // A push/pull cannot express `leaving`, so a member that joins now would assign keys to this one.
  // The delay lets its join complete, because it ignores an intent about a member that it lacks.
  const unwatch = registry.watch((name) => {
    const entry = registry.find(name);
    const hasJoined = entry?.status === "alive" && entry.changedAtMs === context.nowMs;
    if (hasJoined && repeatTimer?.isWaiting !== true)
      repeatTimer = timers.set(context.nowMs + options.swim.gossipIntervalMs, steps.repeatIntent);
  });
  let hadWork = true;
  const release = timers.waitFor(context.nowMs + HOLD_LIMIT_MS, () => {
    unwatch();
    timers.cancel(repeatTimer);
    steps.released(hadWork);
  });
  work((hasWaited) => {
    hadWork = hasWaited;
    release();
  });
}
