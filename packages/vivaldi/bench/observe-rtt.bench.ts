/**
 * Measures coordinate update throughput. One iteration is 1,000 observations.
 *
 * On a two-core virtual machine, an observation takes 1.1 µs in HashiCorp Serf. This package takes
 * 0.78 µs with the default options (one step for the new sample and 16 that replay stored samples),
 * and 0.45 µs with `referenceVivaldiOptions`.
 *
 * Without the following optimisations, the default options took 1.28 µs:
 *
 * - Running all replays in one function (to avoid boxing) and unrolling the loops saved 0.35 µs.
 * - Independent accumulators and multiplying by a reciprocal saved 0.1 µs.
 * - Checking bounds before finiteness saved 0.03 µs.
 *
 * Copying the returned coordinate from a cached plain array gave no worthwhile gain.
 */
import { test } from "vitest";
import { SeededRandom } from "@x/simulator";
import type { Coordinate, VivaldiOptions } from "@x/vivaldi";
import { CoordinateClient, defaultVivaldiOptions, referenceVivaldiOptions } from "@x/vivaldi";

interface Sample {
  readonly memberName: string;
  readonly coordinate: Coordinate;
  readonly rttSeconds: number;
}

/** Generates one sample per member, with intercontinental RTTs. */
function samplesOf(memberCount: number): readonly Sample[] {
  const random = new SeededRandom(1);
  return Array.from({ length: memberCount }, (_, member) => ({
    memberName: `member-${member}`,
    coordinate: {
      vector: Array.from({ length: 8 }, () => random.between(-0.05, 0.05)),
      error: random.between(0.1, 0.4),
      adjustment: random.between(-0.001, 0.001),
      height: random.between(0.0001, 0.01),
    },
    rttSeconds: random.between(0.02, 0.2),
  }));
}

function observeThousand(options: VivaldiOptions, memberCount: number): () => void {
  const samples = samplesOf(memberCount);
  const client = new CoordinateClient(options, new SeededRandom(2).toFunction());
  let next = 0;
  return () => {
    for (let count = 0; count < 1000; count++) {
      const sample = samples[next] as Sample;
      next = next + 1 === samples.length ? 0 : next + 1;
      client.observe(sample.memberName, sample.coordinate, sample.rttSeconds);
      // Read the coordinate, as a real member would in order to attach it to its next ack.
      void client.coordinate;
    }
  };
}

test("1,000 observations, each with the new coordinate read", async ({ bench }) => {
  await bench("default options, 100 members", observeThousand(defaultVivaldiOptions, 100)).run();
  await bench(
    "default options, 10,000 members",
    observeThousand(defaultVivaldiOptions, 10_000),
  ).run();
  await bench(
    "reference options, 100 members",
    observeThousand(referenceVivaldiOptions, 100),
  ).run();
  await bench(
    "reference options, 10,000 members",
    observeThousand(referenceVivaldiOptions, 10_000),
  ).run();
});
