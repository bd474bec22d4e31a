/**
 * Runs a subset of the seeds of `random-history.sim.nightly.test.ts`, and verifies that the checker
 * detects injected bugs.
 */
import { Campaign } from "@x/simulator";
import { afterEach, expect, it, vi } from "vitest";
import { EventRepair } from "../../src/events/event-repair.ts";
import { EventRateLimiter } from "../../src/events/event-rate-limiter.ts";
import { LocalSession } from "../../src/events/local-session.ts";
import { JoinTimes } from "../../src/events/start-offset/join-times.ts";
import { SerfContext } from "../../src/serf-context.ts";
import {
  joinLooksLikeMerge,
  membersThatMissedMergeMeet,
  senderCrashesAfterJoin,
} from "./loss-histories.ts";
import { runRandomHistory, runScriptedHistory } from "./random-history.ts";

const campaign = new Campaign({
  file: "packages/serf/test/simulation/random-history.sim.nightly.test.ts",
  seedCount: 20,
  keptSeeds: [23, 43, 150, 165, 368, 470, 474],
});

function runAllSeeds(): void {
  for (const batch of campaign.batches) campaign.run(batch, runRandomHistory);
}

afterEach(() => vi.restoreAllMocks());

it.each(campaign.batches)(
  "the delivery guarantees hold in random histories ($title)",
  { timeout: 300_000 },
  (batch) => {
    campaign.run(batch, (seed) => {
      for (const [what, count] of runRandomHistory(seed)) campaign.count(what, count);
    });
  },
);

it("the histories cover every kind of situation", () => {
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

it("the checker fails if the handoff on leave is disabled", () => {
  vi.spyOn(LocalSession.prototype, "unconfirmedCount", "get").mockReturnValue(0);
  vi.spyOn(EventRateLimiter.prototype, "waitingCount", "get").mockReturnValue(0);

  expect(() => runRandomHistory(15)).toThrow(/ leaves with /);
});

it.each([
  { script: senderCrashesAfterJoin, seed: 3, cause: "a sender crashes just after its join" },
  {
    script: joinLooksLikeMerge,
    seed: 1,
    cause: "a join through a standard-gossip peer is taken for a merge",
  },
  {
    script: membersThatMissedMergeMeet,
    seed: 1,
    cause: "two members that missed a merge meet after the partition",
  },
])("the checker fails if the loss is not reported when $cause", ({ script, seed }) => {
  runScriptedHistory(script, seed);
  vi.spyOn(SerfContext.prototype, "reportLostEvents").mockReturnValue();

  expect(() => runScriptedHistory(script, seed)).toThrow(/ lacks /);
});

it("the checker fails if a restart without a cluster ID drops one event too many", () => {
  // oxlint-disable-next-line typescript/unbound-method -- The mock calls it with its own `this`.
  const { savedTimeFor } = JoinTimes.prototype;
  vi.spyOn(JoinTimes.prototype, "savedTimeFor").mockImplementation(function (this: JoinTimes, ms) {
    const time = savedTimeFor.call(this, ms);
    return time === undefined ? undefined : time + 1n;
  });

  expect(() => runRandomHistory(368)).toThrow(/ has lost 1 or more/);
});
