import { SeededRandom } from "@x/simulator";
import { describe, expect, it } from "vitest";
import { EventLoadCluster } from "./support/event-load-cluster.ts";

describe("events that the ring has missed", () => {
  it.each([1, 10])("pass crashed members within 6 s: %i per second", (perSecond) => {
    const talking = new EventLoadCluster(16, 1);
    talking.sendEvents(perSecond, 2, ["m0"]);

    for (const name of talking.names.slice(13)) talking.cluster.crash(name);
    talking.sendEvents(perSecond, 5, ["m0"]);
    talking.cluster.simulation.runFor(6_000);

    const longestMs = talking.timesToAll(talking.names.slice(0, 13)).at(-1);
    expect(longestMs).toBeGreaterThan(20);
    expect(longestMs).toBeLessThan(6_000);
  });

  it("reach a member that hears, but counts as dead", () => {
    const talking = new EventLoadCluster(16, 1);
    const others = talking.names.slice(1);
    talking.cluster.simulation.impair({ from: ["m0"], to: others, lossRatio: 1 });
    talking.cluster.simulation.runFor(12_000);

    talking.sendEvents(1, 15, others);

    expect(talking.timesToAll().at(-1)).toBeLessThan(1_000);
  });
});

describe("after partitions", () => {
  it.each([1, 2, 3])("all have the events of both sides within 16 s: seed %i", (seed) => {
    const talking = new EventLoadCluster(16, seed);
    const { simulation } = talking.cluster;

    simulation.partition([talking.names.slice(8)]).forMs(10_000);
    talking.sendEvents(1, 10);
    simulation.runFor(16_000);

    expect(talking.timesToAll()).not.toContain(Infinity);
  });

  it.each([1, 2, 3])("that were short, nobody counts as flapping: seed %i", (seed) => {
    const { cluster, names } = new EventLoadCluster(24, seed);
    const random = new SeededRandom(seed);

    for (let round = 0; round < 3; round += 1) {
      cluster.simulation.partition([names.filter(() => random.unit() < 0.5)]).forMs(7_500);
      cluster.simulation.runFor(12_000);
    }

    // A member that flaps would stay failed for 30 s.
    cluster.simulation.runFor(5_000);
    expect(cluster.views.allAgree).toBe(true);
  });
});
