/**
 * The interface between the differential test of the binaries and one of the agent's listeners.
 *
 * Read next: `all-surfaces.ts`, then `record.ts`.
 */
import type { SeededRandom } from "@x/simulator";
import type { Enlarger } from "../fuzz/fuzz-target.ts";
import { hostileBytes } from "../fuzz/input-mutator.ts";

/**
 * What the test does with an input.
 *
 * - `read`: its outcome is compared. It is sent first, because writes take effect asynchronously.
 * - `write`: its outcome is compared.
 * - `timed`: its outcome depends on timers or random numbers, so it is sent last, and the agent
 *   only has to survive it.
 * - `skip`: it would stop the agent or make it look for other hosts, so it is not sent.
 */
export type Treatment = "read" | "write" | "timed" | "skip";

/** A connection to one agent. */
export interface Session {
  /** Sends an input, waits until it has been handled, and returns the outcome. */
  observe(bytes: Uint8Array): Promise<unknown>;
  /** Sends an input whose outcome is ignored. */
  send(bytes: Uint8Array): Promise<unknown>;
  close?(): void;
}

/** Returns well-formed inputs, which are mutated and spliced only with each other. */
export type Family = (random: SeededRandom, progress: number) => readonly Uint8Array[];

export interface Surface {
  readonly isEncrypted: boolean;
  /** Each family supplies an equal share of a batch, in this order. */
  readonly families: readonly Family[];
  readonly enlarge?: Enlarger | undefined;
  /** Matches an outcome that shows that valid inputs take effect. */
  readonly success: RegExp;
  readonly treatmentOf: (bytes: Uint8Array) => Treatment;
  readonly open: () => Promise<Session>;
}

/** The inputs for one fresh agent. */
export interface Batch {
  readonly compared: readonly Uint8Array[];
  readonly timed: readonly Uint8Array[];
}

/** Batches are short, because one huge Lamport time makes the agent ignore most later messages. */
const BATCH_SIZE = 200;
const ENLARGED_COUNT = 2;
const MUTATED_RATIO = 0.6;
/** The agent spreads the work for larger inputs over several turns of its event loop. */
const COMPARED_BYTES_LIMIT = 4_096;

/** Draws valid, mutated and enlarged inputs. */
export function drawBatch(surface: Surface, random: SeededRandom): Batch {
  const { enlarge, families, treatmentOf } = surface;
  const inputs: Record<Treatment, Uint8Array[]> = { read: [], write: [], timed: [], skip: [] };
  const add = (bytes: Uint8Array, isLarge: boolean): void => {
    const treatment = treatmentOf(bytes);
    inputs[isLarge && treatment !== "skip" ? "timed" : treatment].push(bytes);
  };
  const share = BATCH_SIZE / families.length;
  for (const family of families) {
    for (let index = 0; index < share; index += 1) {
      const seeds = family(random, index / share);
      const bytes = random.chance(MUTATED_RATIO) ? hostileBytes(seeds, random) : random.pick(seeds);
      add(bytes, bytes.length > COMPARED_BYTES_LIMIT);
    }
  }
  for (let count = 0; enlarge !== undefined && count < ENLARGED_COUNT; count += 1) {
    add(enlarge(random.pick(random.pick(families)(random, 1)), random), true);
  }
  return { compared: [...inputs.read, ...inputs.write], timed: inputs.timed };
}
