/** Helpers for running each simulation scenario as a campaign over many random seeds. */
import { Campaign } from "@x/simulator";
import type { SimulatedCluster, CountedEvent } from "../harness/simulate-cluster.ts";
import { keptSeeds } from "./regression-seeds.ts";

const COUNTED_EVENTS: readonly CountedEvent[] = [
  "suspicions",
  "refutations",
  "deaths",
  "departures",
  "joins",
  "reaped",
];

/** Creates a 100-seed campaign for the scenario in `<file>.sim.test.ts`. */
export function campaignOf(scenario: keyof typeof keptSeeds, file: string): Campaign {
  return new Campaign({
    file: `packages/swim/test/simulation/${file}.sim.test.ts`,
    seedCount: 100,
    keptSeeds: keptSeeds[scenario],
    environment: process.env,
  });
}

/**
 * Adds a cluster's counts of suspicions, deaths and other membership events to the campaign's
 * totals.
 */
export function tally(campaign: Campaign, cluster: SimulatedCluster): void {
  for (const what of COUNTED_EVENTS) campaign.count(what, cluster.eventCount(what));
}
