import { isFullSuite } from "@x/test-support";
import { describe, expect, it } from "vitest";
import { exploreAll } from "../src/explore/model-checker.ts";
import { exploreSwim } from "../src/explore/random-exploration.ts";
import { ThreeMemberModel, type Budget } from "../src/explore/three-member-model.ts";

const budget: Budget = { drops: 2, duplicates: 1, crashes: 1, incarnation: 4, inFlight: 0 };

describe("the model checker", () => {
  it.runIf(isFullSuite())(
    "explores 1,500 states, including refuted suspicions, without finding a violation",
    () => {
      const result = exploreAll(
        { ...budget, duplicates: 0 },
        { stateLimit: 1_500, maxDepth: Infinity },
      );

      expect(result.violation).toBeUndefined();
      expect(result.stateCount).toBe(1_500);
      expect(result.completeDepth).toBeGreaterThan(10);
      expect(result.eventCounts.suspicions).toBeGreaterThan(0);
      expect(result.eventCounts.refutations).toBeGreaterThan(0);
    },
  );

  it("gives identical executions the same state key, which changes when a packet is dropped", () => {
    const worlds = [0, 1, 2].map(() => new ThreeMemberModel({ ...budget, inFlight: 9 }));
    const [first, second, third] = worlds as [ThreeMemberModel, ThreeMemberModel, ThreeMemberModel];
    for (const world of worlds) {
      while (world.choices().filter(({ kind }) => kind === "deliver").length < 2)
        world.apply({ kind: "tick" });
    }
    expect(second.key()).toBe(first.key());

    third.apply({ kind: "drop", packet: 0 });
    expect(third.key()).not.toBe(first.key());
  });

  it("reports the path to a forbidden state", () => {
    const { violation } = exploreAll(
      { ...budget, duplicates: 0 },
      {
        stateLimit: 2_000,
        maxDepth: 30,
        forbid: (world) => (world.eventCounts.suspicions > 0 ? "a suspicion" : undefined),
      },
    );

    expect(violation?.what).toBe("a suspicion");
    expect(violation?.path.some(({ kind }) => kind === "drop" || kind === "crash")).toBe(true);
  });
});

describe("random exploration", () => {
  it("is deterministic for a seed, and the cluster recovers from the faults", () => {
    const [first, again] = [0, 1].map(() => {
      const eventCounts = { suspicions: 0, refutations: 0, deaths: 0, faults: 0 };
      const failures = [11, 12].map((seed) => exploreSwim(seed, eventCounts));
      expect(failures).toEqual([undefined, undefined]);
      return eventCounts;
    });

    expect(again).toEqual(first);
    expect(first?.faults).toBeGreaterThan(3);
    expect(first?.suspicions).toBeGreaterThan(0);
  });
});
