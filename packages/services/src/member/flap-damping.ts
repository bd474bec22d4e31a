/**
 * Holds an instance that keeps changing between usable and not usable, since each such change may
 * reload the servers of all members. It has no clock: times are monotonic milliseconds.
 */

/** An instance is held at this many changes … */
const FLAP_THRESHOLD = 6;
/** … within this time. */
const WINDOW_MS = 60_000;
/**
 * How long a held instance must stay as it is. It is a third of the window, so that one that fails
 * again after each release still changes at most six times a minute.
 */
const STABLE_MS = 20_000;

/** The recent changes of one instance. */
export interface FlapHold {
  readonly changeTimesMs: readonly number[];
  /** When the hold ends unless the instance changes again; `undefined` if it is not held. */
  readonly releaseMs: number | undefined;
}

/** Of an instance that has never changed. */
export const NO_HOLD: FlapHold = { changeTimesMs: [], releaseMs: undefined };

/** The hold after a change between usable and not usable. */
export function holdAfterChange(hold: FlapHold, nowMs: number): FlapHold {
  const changeTimesMs = recordChangeTime(hold, nowMs);
  const isHeld = hold.releaseMs !== undefined || changeTimesMs.length === FLAP_THRESHOLD;
  return { changeTimesMs, releaseMs: isHeld ? nowMs + STABLE_MS : undefined };
}

/** Ends the hold if its time has come. Others see that as one more change. */
export function holdAt(hold: FlapHold, nowMs: number): FlapHold {
  if (hold.releaseMs === undefined || nowMs < hold.releaseMs) return hold;
  return { changeTimesMs: recordChangeTime(hold, nowMs), releaseMs: undefined };
}

function recordChangeTime({ changeTimesMs }: FlapHold, nowMs: number): readonly number[] {
  const recent = changeTimesMs.filter((timeMs) => nowMs - timeMs <= WINDOW_MS);
  return [...recent, nowMs].slice(-FLAP_THRESHOLD);
}
