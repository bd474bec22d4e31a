import { Campaign } from "@x/simulator";
import { it } from "vitest";
import { assertNeverWorse } from "./compare-with-standard.ts";

const campaign = new Campaign({
  file: "packages/serf/test/simulation/differential/never-worse.sim.nightly.test.ts",
  seedCount: 500,
  environment: process.env,
});

it.each(campaign.batches)(
  "a quiet cluster is no worse off than with standard gossip ($title)",
  (batch) => campaign.run(batch, assertNeverWorse),
  600_000,
);
