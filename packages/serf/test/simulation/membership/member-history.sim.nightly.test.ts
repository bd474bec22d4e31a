import { Campaign } from "@x/simulator";
import { it } from "vitest";
import { runMemberHistory } from "./member-history.ts";

const campaign = new Campaign({
  file: "packages/serf/test/simulation/membership/member-history.sim.nightly.test.ts",
  seedCount: 500,
  environment: process.env,
});

it.each(campaign.batches)(
  "the membership guarantees hold in a random history ($title)",
  (batch) => campaign.run(batch, runMemberHistory),
  600_000,
);
