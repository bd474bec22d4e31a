/**
 * The fuzz target interface and its helpers. A target wraps one parser of external input.
 *
 * Read next: `all-targets.ts`.
 */
import type { SeededRandom } from "@x/simulator";

/** Handles one input. It throws only if there is a bug. It may have state from earlier inputs. */
export type FuzzTarget = (bytes: Uint8Array, random: SeededRandom) => void;

/** Runs an action, and ignores the given kinds of errors. */
export function allowing(
  allowed: readonly (new (...args: never[]) => Error)[],
  action: () => unknown,
): void {
  try {
    action();
  } catch (error) {
    if (!allowed.some((kind) => error instanceof kind)) throw error;
  }
}

/** Splits bytes at random places, as a stream does. */
export function* pieces(bytes: Uint8Array, random: SeededRandom): Iterable<Uint8Array> {
  for (let start = 0; start < bytes.length;) {
    const end = start + 1 + random.below(400);
    yield bytes.slice(start, end);
    start = end;
  }
}
