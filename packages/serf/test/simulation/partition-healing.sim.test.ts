import { SeededRandom } from "@x/simulator";
import { describe, expect, it } from "vitest";
import { converged, simulateCluster } from "../support/simulate-cluster.ts";
import { campaignOf } from "./scenario-campaign.ts";

const campaign = campaignOf("two halves", "partition-healing");
const NAMES = ["m0", "m1", "m2", "m3", "m4", "m5"];

/** Splits the six members into two random groups of three. */
function split(random: SeededRandom): readonly [readonly string[], readonly string[]] {
  const rest = [...NAMES];
  const left = Array.from({ length: 3 }, () => rest.splice(random.below(rest.length), 1)[0] ?? "");
  return [left, rest];
}

describe("the two sides of a healed partition", () => {
  it.each(campaign.batches)("converge on the same leaves, events and tags ($title)", (batch) => {
    campaign.run(batch, (seed) => {
      const random = new SeededRandom(seed).fork("story");
      const cluster = simulateCluster({
        seed,
        memberCount: 6,
        network: { latency: { kind: "uniform", minMs: 0.5, maxMs: 20 }, lossRatio: 0.02 },
        options: { reconnectIntervalMs: 5_000 },
        swim: { pushPullIntervalMs: 10_000 },
        replayHint: (failed) => campaign.replayCommand(failed),
      }).form();
      const halves = split(random);
      campaign.countDistinct("partitions", halves[0].toSorted().join());

      const apart = cluster.partition(halves);
      cluster.runFor(random.between(100, 6_000));
      for (const [speaker = "", , leaver = ""] of halves) {
        cluster.call(leaver, (core, nowMs) => core.leave(nowMs, () => undefined));
        cluster.call(speaker, (core, nowMs) =>
          core.setTags({ half: speaker }, nowMs, () => undefined),
        );
        cluster.call(speaker, (core, nowMs) =>
          core.userEvent(`from ${speaker}`, undefined, { coalesce: false }, nowMs),
        );
      }
      cluster.runFor(random.between(15_000, 45_000));
      for (const [, , leaver = ""] of halves) {
        cluster.call(leaver, (core, nowMs) => core.shutdown(nowMs));
        cluster.crash(leaver);
      }
      apart.heal();

      const speakers = halves.map(([speaker = ""]) => speaker);
      const leavers = halves.map(([, , leaver = ""]) => leaver).toSorted();
      const isOneView = (): boolean =>
        converged(cluster) &&
        cluster.running().every((name) => {
          const core = cluster.core(name);
          const received = cluster.userEvents(name).toSorted().join();
          return (
            cluster.listed(name, "left").join() === leavers.join() &&
            speakers.every((speaker) => core.member(speaker)?.tags["half"] === speaker) &&
            received ===
              speakers
                .map((speaker) => `from ${speaker}`)
                .toSorted()
                .join()
          );
        });
      cluster.runUntil(isOneView, { withinMs: 300_000 });

      expect(cluster.running()).toHaveLength(4);
      expect(cluster.quietProblems()).toEqual([]);
      campaign.count("departures", cluster.eventCounts.departures);
    });
  });

  it.runIf(campaign.runsAllSeeds)(
    "cover over 15 different splits in the campaign, with leaves on both sides",
    () => {
      expect(campaign.counted("partitions")).toBeGreaterThan(15);
      // Each seed yields at least 8 leave events, because the four remaining members each see both
      // leaves. The two leaving members add one or two events each.
      expect(campaign.counted("departures")).toBeGreaterThanOrEqual(8 * campaign.seedCount);
    },
  );
});
