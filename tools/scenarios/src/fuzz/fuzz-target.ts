/**
 * The fuzz target interface and its helpers. A target wraps one parser of external input.
 *
 * Read next: `all-targets.ts`.
 */
import type { SeededRandom } from "@x/simulator";

/**
 * A function that feeds one fuzz input to the code under test. Any exception that it throws counts
 * as a bug. It may keep state between inputs.
 *
 * @param endTurn - call this wherever the real program would yield to the event loop. The CPU time
 *   limit applies to each turn.
 */
export type FuzzTarget = (bytes: Uint8Array, random: SeededRandom, endTurn: () => void) => void;

/** Turns a seed input into a much larger one that is still well-formed. */
export type Enlarger = (bytes: Uint8Array, random: SeededRandom) => Uint8Array;

/** Runs an action, and ignores the given kinds of errors. */
export function allowing(
  allowed: readonly (new (...args: never[]) => Error)[],
  action: () => unknown,
): void {
  try {
    action();
  } catch (error) {
    // A stack overflow is a `RangeError`, but never an intended one.
    const isOverflow = error instanceof RangeError && error.message.includes("call stack");
    if (isOverflow || !allowed.some((kind) => error instanceof kind)) throw error;
  }
}

/** Splits bytes into chunks of random length, to imitate reads from a TCP stream. */
export function* pieces(bytes: Uint8Array, random: SeededRandom): Iterable<Uint8Array> {
  for (let start = 0; start < bytes.length;) {
    const end = start + 1 + random.below(400);
    yield bytes.slice(start, end);
    start = end;
  }
}
