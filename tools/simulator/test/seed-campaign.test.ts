import { describe, expect, it } from "vitest";
import { Campaign, SimulationError } from "@x/simulator";

const file = "packages/x/test/story.sim.test.ts";

describe("Campaign", () => {
  it("batches its seeds and appends regression seeds without duplicates", () => {
    const { batches, runsAllSeeds } = new Campaign({
      file,
      seedCount: 11,
      keptSeeds: [3, 99],
    });

    expect(batches).toEqual([
      { title: "seeds 1 to 10", seeds: [1, 2, 3, 4, 5, 6, 7, 8, 9, 10] },
      { title: "seeds 11 to 99", seeds: [11, 99] },
    ]);
    expect(runsAllSeeds).toBe(true);
  });

  it.each([
    [{ SIM_SEED: "17" }, 1, false],
    [{ SIM_SEEDS: "30" }, 3, true],
    [{ SIM_SEEDS: "10" }, 1, false],
    [{ SIM_SEED: "" }, 2, true],
  ])("honours the environment %o", (environment, batchCount, runsAllSeeds) => {
    const campaign = new Campaign({ file, seedCount: 20, environment });

    expect([campaign.batches.length, campaign.runsAllSeeds]).toEqual([batchCount, runsAllSeeds]);
  });

  it("rejects a non-numeric SIM_SEED", () => {
    const environment = { SIM_SEED: "seven" };

    expect(() => new Campaign({ file, seedCount: 1, environment })).toThrow(RangeError);
  });

  it("adds the seed and replay command to a failed assertion", () => {
    const campaign = new Campaign({ file, seedCount: 3 });
    const calls: number[] = [];
    const run = (): void =>
      campaign.batches.forEach((batch) =>
        campaign.run(batch, (seed) => {
          calls.push(seed);
          expect(seed).toBeLessThan(2);
        }),
      );

    expect(run).toThrow(/^seed 2: [^]*replay: SIM_SEED=2 npx vitest run packages\/x\/test/);
    expect(calls).toEqual([1, 2]);
  });

  it("runs async scenarios sequentially and reports the failing seed", async () => {
    const campaign = new Campaign({ file, seedCount: 3 });
    const calls: string[] = [];
    const [batch = { title: "", seeds: [] }] = campaign.batches;
    const run = campaign.runWaiting(batch, async (seed) => {
      calls.push(`${seed} begins`);
      await Promise.resolve();
      calls.push(`${seed} ends`);
      expect(seed).toBeLessThan(2);
    });

    await expect(run).rejects.toThrow(/^seed 2: [^]*replay: SIM_SEED=2 npx vitest run/);
    expect(calls).toEqual(["1 begins", "1 ends", "2 begins", "2 ends"]);
  });

  it("rethrows a SimulationError unchanged", () => {
    const campaign = new Campaign({ file, seedCount: 1 });
    const failure = new SimulationError({
      code: "violated",
      fact: "no",
      seed: 1,
      atMs: 0,
      lastEvents: "",
      replayHint: "",
    });
    const [batch = { title: "", seeds: [] }] = campaign.batches;
    const run = (): void =>
      campaign.run(batch, () => {
        throw failure;
      });

    expect(run).toThrow(failure);
  });

  it("counts occurrences and distinct values", () => {
    const campaign = new Campaign({ file, seedCount: 1 });
    campaign.count("suspicions");
    campaign.count("suspicions", 4);
    for (const partition of ["a", "b", "a"]) campaign.countDistinct("partitions", partition);

    expect(["suspicions", "partitions", "nothing"].map((what) => campaign.counted(what))).toEqual([
      5, 2, 0,
    ]);
  });
});
