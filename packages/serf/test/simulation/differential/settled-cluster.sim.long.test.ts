/** Runs a few seeds of `settled-cluster.sim.nightly.test.ts`. */
import { Campaign } from "@x/simulator";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { SnapshotState } from "../../../src/snapshot/snapshot-state.ts";
import { drawSettledHistory } from "./operator-history.ts";
import { assertStaysSilent } from "./settled-cluster.ts";
import { assertSilentUpgrade } from "./upgrades.ts";

const campaign = new Campaign({
  file: "packages/serf/test/simulation/differential/settled-cluster.sim.nightly.test.ts",
  seedCount: 10,
});

it.each(campaign.batches)(
  "a settled cluster delivers nothing after restarts and partitions ($title)",
  (batch) => campaign.run(batch, (seed) => assertStaysSilent(drawSettledHistory(seed), seed)),
  300_000,
);

it.each(campaign.batches)(
  "a settled cluster delivers nothing after an upgrade ($title)",
  (batch) => campaign.runWaiting(batch, assertSilentUpgrade),
  300_000,
);

describe("an upgrade from 0.2.0 that replaces -rejoin with -replay", { timeout: 300_000 }, () => {
  const upgrade = (): Promise<void> => assertSilentUpgrade(104, ["0.2.0"]);

  it("repeats events only in that run", () => expect(upgrade()).resolves.toBeUndefined());

  it("fails the check if later runs forget their snapshots too", async () => {
    const empty = new SnapshotState({ rejoinAfterLeave: false }).copy();
    const forgetful = vi.spyOn(SnapshotState.prototype, "copy").mockReturnValue(empty);
    onTestFinished(() => forgetful.mockRestore());

    await expect(upgrade()).rejects.toThrow(/ delivers /);
  });
});
