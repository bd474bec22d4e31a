/** Shared setup for the scenarios in this directory that run with many seeds. */
import { Campaign } from "@x/simulator";
import { regressionSeeds } from "./regression-seeds.ts";

/**
 * Creates a `Campaign` that runs the scenario in `<file>.sim.test.ts` with 100 seeds and its
 * regression seeds.
 */
export function campaignOf(scenario: keyof typeof regressionSeeds, file: string): Campaign {
  return new Campaign({
    file: `packages/serf/test/simulation/${file}.sim.test.ts`,
    seedCount: 100,
    keptSeeds: regressionSeeds[scenario],
    environment: process.env,
  });
}
