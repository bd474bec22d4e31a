import { Campaign } from "@x/simulator";
import { it } from "vitest";
import { assertNoDefects } from "./compare-with-standard.ts";
import { drawMigrationHistory } from "./operator-history.ts";
import { assertSafeUpgrade } from "./upgrades.ts";

const options = {
  file: "packages/serf/test/simulation/differential/upgrades.sim.nightly.test.ts",
  environment: process.env,
};
const campaign = new Campaign({ ...options, seedCount: 500 });

it.each(campaign.batches)(
  "an upgraded cluster is no worse off than with standard gossip ($title)",
  (batch) => campaign.runWaiting(batch, assertSafeUpgrade),
  600_000,
);

const migrations = new Campaign({ ...options, seedCount: 150 });

it.each(migrations.batches)(
  "a migration from HashiCorp Serf neither repeats nor loses events ($title)",
  (batch) => migrations.run(batch, (seed) => assertNoDefects(drawMigrationHistory(seed), seed)),
  600_000,
);
