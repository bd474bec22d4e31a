/**
 * Flap damping. An instance that keeps switching between usable and unusable is held out of
 * rotation, because each switch can trigger a proxy reload on every member. Times are monotonic
 * milliseconds.
 */

/** An instance is held after this many state changes within `WINDOW_MS`. */
const FLAP_THRESHOLD = 6;
const WINDOW_MS = 60_000;
/**
 * How long a held instance must be stable before it is released. This limits how often consumers
 * see the instance change. In the worst case, it fails right after every release. Consumers then
 * see two changes (the release and the failure) every 20 seconds, or six a minute.
 */
const STABLE_MS = 20_000;

/** The flap damping state of an instance. */
export interface FlapHold {
  readonly changeTimesMs: readonly number[];
  /** When the instance will be released if it stays stable, or `undefined` if it is not held. */
  readonly releaseMs: number | undefined;
}

/** The initial flap damping state. */
export const NO_HOLD: FlapHold = { changeTimesMs: [], releaseMs: undefined };

/**
 * Records a switch between usable and unusable. This may cause the instance to be held, or postpone
 * its release if it is already held.
 */
export function holdAfterChange(hold: FlapHold, nowMs: number): FlapHold {
  const changeTimesMs = recordChangeTime(hold, nowMs);
  const isHeld = hold.releaseMs !== undefined || changeTimesMs.length === FLAP_THRESHOLD;
  return { changeTimesMs, releaseMs: isHeld ? nowMs + STABLE_MS : undefined };
}

/**
 * Releases a held instance if its release time has passed. The release counts as a state change for
 * flap detection, because consumers see the instance become usable.
 */
export function holdAt(hold: FlapHold, nowMs: number): FlapHold {
  if (hold.releaseMs === undefined || nowMs < hold.releaseMs) return hold;
  return { changeTimesMs: recordChangeTime(hold, nowMs), releaseMs: undefined };
}

function recordChangeTime({ changeTimesMs }: FlapHold, nowMs: number): readonly number[] {
  const recent = changeTimesMs.filter((timeMs) => nowMs - timeMs <= WINDOW_MS);
  return [...recent, nowMs].slice(-FLAP_THRESHOLD);
}
