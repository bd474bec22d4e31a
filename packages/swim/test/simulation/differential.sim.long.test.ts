/**
 * Differential testing: plays each random history with and without our protocol extensions, and
 * compares what the application sees. `DEVIATIONS.md` lists the accepted differences.
 */
import { Campaign } from "@x/simulator";
import { describe, expect, it } from "vitest";
import { HistoryRunner, type Observation } from "./differential/history-runner.ts";
import { randomHistory } from "./differential/history.ts";

/** Turns off every extension that has an option. */
const STANDARD = {
  eagerGossip: false,
  checkSuspects: false,
  believeRefusals: false,
  repeatedPingCount: 0,
  userBroadcastShare: 0,
  lostMemberLimit: 0,
  deathMemoryMs: 0,
  acceptNewAddress: false,
} as const;

/** Returns the worst acceptable observation, given the one without extensions. */
function limitsFrom(standard: Observation): Observation {
  return {
    ...standard,
    // The two runs choose different gossip targets and lose different packets.
    missedDeliveryRatio: 1.5 * standard.missedDeliveryRatio + 0.03,
    pushPulls: standard.pushPulls + 3,
  };
}

/** A history costs about as much as 25 seeds of another simulation, so scale `SIM_SEEDS` down. */
const historyCount = Math.ceil(Number(process.env["SIM_SEEDS"] || 125) / 25);

const campaign = new Campaign({
  file: "packages/swim/test/simulation/differential.sim.long.test.ts",
  seedCount: historyCount,
  environment: { SIM_SEED: process.env["SIM_SEED"] },
});

const histories = campaign.batches.flatMap(({ seeds }) =>
  seeds.map((seed) => ({ title: `seed ${seed}`, seeds: [seed] })),
);

describe("an application with a plain delegate and vetoes", () => {
  it.each(histories)("is no worse off than with standard gossip ($title)", (batch) => {
    campaign.run(batch, (seed) => {
      const history = randomHistory(seed);
      const extended = new HistoryRunner(history, {});
      const standard = new HistoryRunner(history, STANDARD);

      const regressions = history.steps.flatMap((step) => {
        const seen = extended.run(step);
        const limits = limitsFrom(standard.run(step));
        return (Object.keys(seen) as (keyof Observation)[])
          .filter((key) => seen[key] > limits[key])
          .map((key) => `${key} is ${seen[key]}, above ${limits[key]}: ${JSON.stringify(step)}`);
      });

      expect(regressions).toEqual([]);
    });
  });
});
