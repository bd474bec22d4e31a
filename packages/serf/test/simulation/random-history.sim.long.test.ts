/**
 * Runs a subset of the seeds of `random-history.sim.nightly.test.ts`, and verifies that the checker
 * detects injected bugs.
 */
import { Campaign } from "@x/simulator";
import { afterEach, expect, it, vi } from "vitest";
import { EventRepair } from "../../src/events/event-repair.ts";
import { EventRateLimiter } from "../../src/events/event-rate-limiter.ts";
import { LocalSession } from "../../src/events/local-session.ts";
import { runRandomHistory } from "./random-history.ts";

const campaign = new Campaign({
  file: "packages/serf/test/simulation/random-history.sim.nightly.test.ts",
  seedCount: 20,
  keptSeeds: [23, 43, 150, 165, 470, 474],
});

function runAllSeeds(): void {
  for (const batch of campaign.batches) campaign.run(batch, runRandomHistory);
}

afterEach(() => vi.restoreAllMocks());

it("the delivery guarantees hold in random histories", { timeout: 300_000 }, () => {
  for (const batch of campaign.batches) {
    campaign.run(batch, (seed) => {
      for (const [what, count] of runRandomHistory(seed)) campaign.count(what, count);
    });
  }

  for (const what of [
    "deliveries that were due",
    "losses",
    "leaves",
    "leaves that failed to hand over",
    "chains",
    "mergers",
    "plain members",
    "long absences",
    "poor networks",
    "direct queries",
    "replayed datagrams",
  ]) {
    expect([what, campaign.counted(what) > 0]).toEqual([what, true]);
  }
});

it("the checker fails if anti-entropy is disabled", { timeout: 300_000 }, () => {
  vi.spyOn(EventRepair.prototype, "handle").mockReturnValue();

  expect(runAllSeeds).toThrow(/ lacks /);
});

it("the checker fails if the handoff on leave is disabled", { timeout: 300_000 }, () => {
  vi.spyOn(LocalSession.prototype, "unconfirmedCount", "get").mockReturnValue(0);
  vi.spyOn(EventRateLimiter.prototype, "waitingCount", "get").mockReturnValue(0);

  expect(runAllSeeds).toThrow(/ leaves with /);
});
