/**
 * Runs a story with many seeds. A *story* is a function that simulates something with a given seed.
 *
 * A campaign without any suspicion proves nothing about refutations. So stories count what happened, and a
 * test checks the counts at the end.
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
  /** The test file, as the test runner takes it from the root of the repository. */
  readonly file: string;
  /** How many seeds, counted from 1. */
  readonly seedCount: number;
  /** Seeds that once failed. They run as well. */
  readonly keptSeeds?: readonly number[];
  /**
   * Environment variables: `SIM_SEED=17` runs only seed 17, `SIM_SEEDS=1000` runs 1,000 seeds.
   */
  readonly environment?: Readonly<Record<string, string | undefined>>;
}

/** The seeds of a story, and counts of what happened. */
export class Campaign {
  readonly batches: readonly SeedBatch[];
  /** Whether all seeds run. Otherwise the counts mean little. */
  readonly runsAllSeeds: boolean;
  /** How many seeds run. */
  readonly seedCount: number;
  readonly #file: string;
  readonly #counts = new Map<string, number>();
  readonly #distinct = new Set<string>();

  /** @throws {RangeError} if a variable is not a whole number. */
  constructor(options: CampaignOptions) {
    const { file, seedCount, keptSeeds = [], environment = {} } = options;
    const only = wholeNumber(environment, "SIM_SEED");
    const count = wholeNumber(environment, "SIM_SEEDS") ?? seedCount;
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

  /** The command that runs the story with one seed again. */
  replayCommand(seed: number): string {
    return `SIM_SEED=${seed} npx vitest run ${this.#file}`;
  }

  /** Runs the story with each seed of a batch. Errors have the seed and the command to repeat it. */
  run(batch: SeedBatch, story: (seed: number) => void): void {
    for (const seed of batch.seeds) {
      try {
        story(seed);
      } catch (error) {
        throw this.#traced(error, seed);
      }
    }
  }

  /** The same for asynchronous stories, one after the other. */
  async runWaiting(batch: SeedBatch, story: (seed: number) => Promise<void>): Promise<void> {
    for (const seed of batch.seeds) {
      try {
        await story(seed);
      } catch (error) {
        throw this.#traced(error, seed);
      }
    }
  }

  /** Counts something that happened. */
  count(what: string, by: number = 1): void {
    this.#counts.set(what, (this.#counts.get(what) ?? 0) + by);
  }

  /** Counts different values of something, such as the members of a partition. */
  countDistinct(what: string, value: string): void {
    const known = `${what}: ${value}`;
    if (!this.#distinct.has(known)) this.count(what);
    this.#distinct.add(known);
  }

  /** How often something happened, or how many different values it had. */
  counted(what: string): number {
    return this.#counts.get(what) ?? 0;
  }

  #traced(error: unknown, seed: number): unknown {
    if (error instanceof SimulationError) return error;
    const message = error instanceof Error ? error.message : String(error);
    return new Error(`seed ${seed}: ${message}\nreplay: ${this.replayCommand(seed)}`, {
      cause: error,
    });
  }
}

function wholeNumber(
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
