import { Campaign } from "@x/simulator";
import { describe, expect, it } from "vitest";
import { FAULT_KINDS, runSeed, scenarioOf } from "../src/explore/random-scenario.ts";
import { runScenario } from "../src/run-scenario.ts";

/** A member moves, and the first running member is renamed in the meantime. */
const RENAME_DURING_MOVE = 62457160;
/** UDP is blocked, and a member needs five push/pull rounds to learn of the last join. */
const SLOW_FORMATION = 62458726;
/** A member joins through an isolated member, which then moves. */
const JOIN_THROUGH_ISOLATED = 62460129;
/** Two members move at the same time, and each could choose the other as its seed. */
const SIMULTANEOUS_MOVES = 62464027;

const campaign = new Campaign({
  file: "tools/scenarios/test/every-fault.sim.test.ts",
  seedCount: 100,
  keptSeeds: [RENAME_DURING_MOVE, SLOW_FORMATION, JOIN_THROUGH_ISOLATED, SIMULTANEOUS_MOVES],
  environment: process.env,
});

describe("random scenarios with every kind of fault and mixed protocol versions", () => {
  it.each(campaign.batches)(
    "converge without violating an invariant ($title)",
    (batch) => {
      campaign.run(batch, (seed) => {
        const played = runSeed(seed);
        if ("smallest" in played) {
          const { message, smallest } = played;
          throw new Error(`${message}\nsmallest plan that fails: ${JSON.stringify(smallest)}`);
        }
        const { cluster, measurements, scenario } = played;
        for (const { kind } of scenario.faults) campaign.count(kind);
        for (const fault of scenario.faults) {
          if (fault.kind === "crash") campaign.count(`${fault.kind}, snapshot ${fault.snapshot}`);
          if (fault.kind === "disk") campaign.count(`${fault.kind}, ${fault.error}`);
        }
        for (const name of cluster.simulation.names) {
          campaign.count("failed writes", cluster.snapshot(name).failureCount);
        }
        campaign.count("old versions", scenario.oldVersionMembers.length);
        if (scenario.network.udpBlocked === true) campaign.count("UDP blocked");
        campaign.count("suspicions", measurements.suspicions);
        campaign.count("refutations", measurements.refutations);
        campaign.count("deaths", measurements.faultAffectedDeaths + measurements.falseDeaths);
        campaign.count("news", measurements.spreads.length);
      });
    },
    300_000,
  );

  it("fail if UDP is blocked and periodic push/pull is disabled", () => {
    const options = { pushPullIntervalMs: 0 };
    const scenario = { ...scenarioOf(SLOW_FORMATION), options, faults: [], durationMs: 1_000 };

    expect(runScenario(scenario).failures.join()).toContain("expect.formedWithinMs: never");
  });

  it("are the same for the same seed", () => {
    const [first, again, other] = [3, 3, 4].map((seed) => scenarioOf(seed));

    expect(again).toEqual(first);
    expect(other).not.toEqual(first);
  });

  it.runIf(campaign.runsAllSeeds)(
    "cover every kind of fault and trigger suspicions, refutations and deaths",
    () => {
      const kinds = [
        ...FAULT_KINDS,
        ...["kept", "lost", "torn"].map((snapshot) => `crash, snapshot ${snapshot}`),
        ...["full", "unwritable", "rename"].map((error) => `disk, ${error}`),
        "old versions",
        "UDP blocked",
      ];
      const counts = kinds.map((kind) => [kind, campaign.counted(kind)]);

      expect(counts.filter(([, count]) => Number(count) < 5)).toEqual([]);
      expect(campaign.counted("failed writes")).toBeGreaterThan(40);
      expect(campaign.counted("suspicions")).toBeGreaterThan(300);
      expect(campaign.counted("refutations")).toBeGreaterThan(100);
      expect(campaign.counted("deaths")).toBeGreaterThan(100);
      expect(campaign.counted("news")).toBeGreaterThan(500);
    },
  );
});
