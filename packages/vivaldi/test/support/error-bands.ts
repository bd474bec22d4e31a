/** Measures how well `coordinate.error` predicts the accuracy of an estimated RTT. */
import { SeededRandom } from "@x/simulator";
import { defaultVivaldiOptions, estimatedRttSeconds } from "@x/vivaldi";
import { planetLabMatrix, planetLabSlices } from "./latency-matrices.ts";
import { medianOf, Population } from "./simulated-population.ts";

interface Band {
  /** The median relative error of the estimates. */
  readonly estimated: number;
  /** The median relative error of guessing the network's median RTT for the same pairs. */
  readonly guessed: number;
}

const SAMPLES = 100;

/**
 * Starts the PlanetLab hosts at the origin, with noisy samples. After each of its first 100 samples,
 * every host estimates the RTT to a random peer. The estimates are grouped by the higher `error` of
 * the two coordinates.
 *
 * @param upperBounds - the highest `error` of each band, in ascending order.
 */
export function errorBands(upperBounds: readonly number[], seeds: readonly number[]): Band[] {
  const truth = planetLabMatrix();
  const slices = planetLabSlices();
  const guess = medianOf([...truth.rttSeconds].filter((seconds) => seconds > 0));
  const bands = upperBounds.map(() => ({ estimated: [] as number[], guessed: [] as number[] }));
  for (const seed of seeds) {
    const population = new Population({
      seed,
      truth,
      slices,
      optionsOf: () => defaultVivaldiOptions,
    });
    const random = new SeededRandom(seed).fork("pairs");
    for (let sample = 0; sample < SAMPLES; sample++) {
      population.run(1);
      for (let member = 0; member < truth.size; member++) {
        const peer = (member + 1 + random.below(truth.size - 1)) % truth.size;
        const [a, b] = [population.claimOf(member), population.claimOf(peer)];
        const seconds = truth.rttSeconds[member * truth.size + peer] as number;
        const band = bands[upperBounds.findIndex((bound) => Math.max(a.error, b.error) <= bound)];
        band?.estimated.push(Math.abs(estimatedRttSeconds(a, b) / seconds - 1));
        band?.guessed.push(Math.abs(guess / seconds - 1));
      }
    }
  }
  return bands.map(({ estimated, guessed }) => ({
    estimated: medianOf(estimated),
    guessed: medianOf(guessed),
  }));
}
