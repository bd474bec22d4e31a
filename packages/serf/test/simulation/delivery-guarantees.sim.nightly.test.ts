import { Campaign } from "@x/simulator";
import { it } from "vitest";
import { caseOf, streamThroughFault } from "./event-stream-scenario.ts";

const campaign = new Campaign({
  file: "packages/serf/test/simulation/delivery-guarantees.sim.nightly.test.ts",
  seedCount: 200,
  environment: process.env,
});

it.each(campaign.batches)(
  "every healthy member of 4, 16 or 100 gets every event once, whatever happens to another ($title)",
  (batch) => campaign.run(batch, (seed) => streamThroughFault(caseOf(seed))),
  600_000,
);
