/** Shared setup for the scenarios in this directory that run with many seeds. */
import { Campaign } from "@x/simulator";
import { regressionSeeds } from "./regression-seeds.ts";

/** Creates a campaign of 100 seeds for the scenario in `<file>.sim.test.ts`. */
export function campaignOf(story: keyof typeof regressionSeeds, file: string): Campaign {
  return new Campaign({
    file: `packages/serf/test/simulation/${file}.sim.test.ts`,
    seedCount: 100,
    keptSeeds: regressionSeeds[story],
    environment: process.env,
  });
}
