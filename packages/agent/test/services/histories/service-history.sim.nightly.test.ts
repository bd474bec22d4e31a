import { Campaign } from "@x/simulator";
import { it } from "vitest";
import { runHistory } from "./service-history.ts";

const campaign = new Campaign({
  file: "packages/agent/test/services/histories/service-history.sim.nightly.test.ts",
  seedCount: 500,
  environment: process.env,
});

it.each(campaign.batches)(
  "service discovery invariants hold in a random history ($title)",
  (batch) => campaign.runWaiting(batch, async (seed) => void (await runHistory(seed))),
  600_000,
);
