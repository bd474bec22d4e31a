/**
 * Runs a subset of the seeds of `member-history.sim.nightly.test.ts`, and verifies that the checker
 * detects an injected bug.
 */
import { Campaign } from "@x/simulator";
import { afterEach, expect, it, vi } from "vitest";
import { PrunedMembers } from "../../../src/members/pruned-members.ts";
import { runMemberHistory } from "./member-history.ts";

const campaign = new Campaign({
  file: "packages/serf/test/simulation/membership/member-history.sim.nightly.test.ts",
  seedCount: 12,
  keptSeeds: [209],
});

afterEach(() => vi.restoreAllMocks());

it("the membership guarantees hold in random histories", { timeout: 300_000 }, () => {
  for (const batch of campaign.batches) {
    campaign.run(batch, (seed) => {
      for (const [what, count] of runMemberHistory(seed)) campaign.count(what, count);
    });
  }

  for (const what of [
    "looks at living members",
    "leaves that were due",
    "crashes that were due",
    "prunes that were due",
    "restarts",
    "moves",
    "suspends",
    "cuts",
    "UDP blocks",
    "members like HashiCorp's",
  ]) {
    expect([what, campaign.counted(what) > 0]).toEqual([what, true]);
  }
});

it("the checker fails if pruned members are not remembered", { timeout: 300_000 }, () => {
  vi.spyOn(PrunedMembers.prototype, "add").mockReturnValue();

  expect(() => {
    for (const batch of campaign.batches) campaign.run(batch, runMemberHistory);
  }).toThrow(/ ends with /);
});
