import { SeededRandom } from "@x/simulator";
import { describe, expect, it } from "vitest";
import { EventLoadCluster } from "./support/event-load-cluster.ts";

describe("events that the broadcast tree fails to deliver", () => {
  it.each([1, 10])(
    "reach all survivors of a crash within 6 s at %i events per second",
    (perSecond) => {
      const load = new EventLoadCluster(16, 1);
      load.sendEvents(perSecond, 2, ["m0"]);

      for (const name of load.names.slice(13)) load.cluster.crash(name);
      load.sendEvents(perSecond, 5, ["m0"]);
      load.cluster.simulation.runFor(6_000);

      const longestMs = load.timesToAll(load.names.slice(0, 13)).at(-1);
      expect(longestMs).toBeGreaterThan(20);
      expect(longestMs).toBeLessThan(6_000);
    },
  );

  it("reach a member that is considered dead but can still receive", () => {
    const load = new EventLoadCluster(16, 1);
    const others = load.names.slice(1);
    load.cluster.simulation.impair({ from: ["m0"], to: others, lossRatio: 1 });
    load.cluster.simulation.runFor(12_000);

    load.sendEvents(1, 15, others);

    expect(load.timesToAll().at(-1)).toBeLessThan(1_000);
  });
});

describe("after partitions", () => {
  it.each([1, 2, 3])(
    "every member has the events from both sides within 16 s (seed %i)",
    (seed) => {
      const load = new EventLoadCluster(16, seed);
      const { simulation } = load.cluster;

      simulation.partition([load.names.slice(8)]).forMs(10_000);
      load.sendEvents(1, 10);
      simulation.runFor(16_000);

      expect(load.timesToAll()).not.toContain(Infinity);
    },
  );

  it.each([1, 2, 3])(
    "flap damping does not apply if the partitions were short (seed %i)",
    (seed) => {
      const { cluster, names } = new EventLoadCluster(24, seed);
      const random = new SeededRandom(seed);

      for (let round = 0; round < 6; round += 1) {
        cluster.simulation.partition([names.filter(() => random.unit() < 0.5)]).forMs(7_500);
        cluster.simulation.runFor(12_000);
      }

      // If flap damping had held any member, that member would stay `failed` for 30 s, and the
      // views could not agree after only 5 s.
      cluster.simulation.runFor(5_000);
      expect(cluster.views.allAgree).toBe(true);
    },
  );
});
