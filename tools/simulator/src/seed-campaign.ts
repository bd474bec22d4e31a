/**
 * Runs a randomised scenario with many seeds.
 *
 * A random test can pass vacuously. For example, it never exercises refutation if no member is ever
 * suspected. Scenarios therefore count notable events, and a final test checks the counts.
 */
import { seeds } from "./seeded-random.ts";
import { SimulationError } from "./simulation-error.ts";

/** How many seeds one test runs. */
const BATCH_SIZE = 10;

/** The seeds that one test runs. */
export interface SeedBatch {
  readonly title: string;
  readonly seeds: readonly number[];
}

export interface CampaignOptions {
  /** The path of the test file relative to the repository root, used in the replay command. */
  readonly file: string;
  /** The number of seeds to run, starting at seed 1. */
  readonly seedCount: number;
  /** Extra seeds that once exposed a bug and are kept as regression tests. Default none. */
  readonly keptSeeds?: readonly number[];
  /**
   * The environment variables that override the choice of seeds, usually `process.env`.
   * `SIM_SEED=17` runs only seed 17, and `SIM_SEEDS=1000` runs 1,000 seeds. Default none.
   */
  readonly environment?: Readonly<Record<string, string | undefined>>;
}

/**
 * Runs one randomised scenario with many seeds. It splits the seeds into batches, one per test, and
 * accumulates counters of notable events across all runs.
 */
export class Campaign {
  readonly batches: readonly SeedBatch[];
  /**
   * Whether at least the default number of seeds will run, which `SIM_SEED` or `SIM_SEEDS` can
   * prevent. Assert on the counters only if this is true, because fewer seeds may miss a rare
   * event.
   */
  readonly runsAllSeeds: boolean;
  /** The total number of seeds that will run, across all batches. */
  readonly seedCount: number;
  readonly #file: string;
  readonly #counts = new Map<string, number>();
  readonly #distinct = new Set<string>();

  /** @throws {RangeError} if `SIM_SEED` or `SIM_SEEDS` is not an integer. */
  constructor(options: CampaignOptions) {
    const { file, seedCount, keptSeeds = [], environment = {} } = options;
    const only = readInteger(environment, "SIM_SEED");
    const count = readInteger(environment, "SIM_SEEDS") ?? seedCount;
    const all = only === undefined ? [...new Set([...seeds(count), ...keptSeeds])] : [only];
    this.#file = file;
    this.seedCount = all.length;
    this.runsAllSeeds = only === undefined && count >= seedCount;
    this.batches = Array.from({ length: Math.ceil(all.length / BATCH_SIZE) }, (_, index) => {
      const part = all.slice(index * BATCH_SIZE, (index + 1) * BATCH_SIZE);
      const [first, last] = [part.at(0), part.at(-1)];
      return { title: first === last ? `seed ${first}` : `seeds ${first} to ${last}`, seeds: part };
    });
  }

  /** Returns the command that reruns the scenario with one seed. */
  replayCommand(seed: number): string {
    return `SIM_SEED=${seed} npx vitest run ${this.#file}`;
  }

  /** Runs the scenario for each seed in a batch. Errors include the seed and a replay command. */
  run(batch: SeedBatch, scenario: (seed: number) => void): void {
    for (const seed of batch.seeds) {
      try {
        scenario(seed);
      } catch (error) {
        throw this.#withReplayHint(error, seed);
      }
    }
  }

  /** Like `run`, but awaits an asynchronous scenario before starting the next seed. */
  async runWaiting(batch: SeedBatch, scenario: (seed: number) => Promise<void>): Promise<void> {
    for (const seed of batch.seeds) {
      try {
        await scenario(seed);
      } catch (error) {
        throw this.#withReplayHint(error, seed);
      }
    }
  }

  /** Increments a named counter. */
  count(what: string, by: number = 1): void {
    this.#counts.set(what, (this.#counts.get(what) ?? 0) + by);
  }

  /** Increments a named counter unless `value` has already been counted under that name. */
  countDistinct(what: string, value: string): void {
    const known = `${what}: ${value}`;
    if (!this.#distinct.has(known)) this.count(what);
    this.#distinct.add(known);
  }

  /** Returns the value of a named counter. */
  counted(what: string): number {
    return this.#counts.get(what) ?? 0;
  }

  #withReplayHint(error: unknown, seed: number): unknown {
    if (error instanceof SimulationError) return error;
    const message = error instanceof Error ? error.message : String(error);
    return new Error(`seed ${seed}: ${message}\nreplay: ${this.replayCommand(seed)}`, {
      cause: error,
    });
  }
}

function readInteger(
  environment: Readonly<Record<string, string | undefined>>,
  name: string,
): number | undefined {
  const text = environment[name];
  if (text === undefined || text === "") return undefined;
  const value = Number(text);
  if (!Number.isSafeInteger(value)) {
    throw new RangeError(`${name} must be a whole number, got ${text}`);
  }
  return value;
}
