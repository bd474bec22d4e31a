import { Campaign } from "@x/simulator";
import { it } from "vitest";
import { caseOf, streamThroughFault } from "./event-stream-scenario.ts";

const campaign = new Campaign({
  file: "packages/serf/test/simulation/delivery-guarantees.sim.nightly.test.ts",
  seedCount: 200,
  environment: process.env,
});

it.each(campaign.batches)(
  "every healthy member gets every event once despite a fault, in clusters of 4, 16 and 100 ($title)",
  (batch) => campaign.run(batch, (seed) => streamThroughFault(caseOf(seed))),
  600_000,
);
