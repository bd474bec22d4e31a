import { Campaign } from "@x/simulator";
import { it } from "vitest";
import { runRandomHistory } from "./random-history.ts";

const campaign = new Campaign({
  file: "packages/serf/test/simulation/random-history.sim.nightly.test.ts",
  seedCount: 500,
  environment: process.env,
});

it.each(campaign.batches)(
  "the delivery guarantees hold in a random history ($title)",
  (batch) => campaign.run(batch, runRandomHistory),
  600_000,
);
