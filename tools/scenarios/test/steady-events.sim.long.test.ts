import { Serf } from "@x/serf";
import { describe, expect, it } from "vitest";
import { Cluster } from "../src/cluster.ts";
import { EventLoadCluster } from "./support/event-load-cluster.ts";

describe("steady user events among 16 members", () => {
  /** In the first second members learn how many events there are. */
  function figures(perSecond: number, isPlain: boolean): { datagrams: number; usualMs: number } {
    const talking = new EventLoadCluster(16, 3, () => isPlain);
    talking.sendEvents(perSecond, 1);
    const datagrams = talking.sendEvents(perSecond, 5);
    talking.cluster.simulation.runFor(1_000);
    const times = talking.timesToAll();
    return { datagrams, usualMs: times[times.length >> 1] ?? Infinity };
  }

  it.each([1, 10])(
    "reach everybody in a tenth of the time of the plain policy, with fewer datagrams: %i per second",
    (perSecond) => {
      const [fast, plain] = [figures(perSecond, false), figures(perSecond, true)];

      expect(fast.usualMs).toBeLessThan(plain.usualMs / 10);
      expect(fast.datagrams).toBeLessThan(plain.datagrams);
    },
  );

  it("share packets if there are a hundred per second, and still need less than half a second", () => {
    const { datagrams, usualMs } = figures(100, false);

    expect(datagrams).toBeLessThan(2 * figures(10, false).datagrams);
    expect(usualMs).toBeLessThan(500);
  });

  it("reach everybody soon if one member sends them all, wherever it stands in the ring", () => {
    const talking = new EventLoadCluster(16, 3);

    for (const sender of talking.names) talking.sendEvents(30, 1, [sender]);
    talking.cluster.simulation.runFor(500);

    expect(talking.timesToAll().at(-1)).toBeLessThanOrEqual(500);
  });

  it.each([10, 20])("do not pile up in the queues: %i per second", (perSecond) => {
    const talking = new EventLoadCluster(16, 3);

    talking.sendEvents(perSecond, 15);
    expect(talking.longestEventQueue).toBeLessThan(128);

    talking.cluster.simulation.runFor(7_000);
    expect(talking.longestEventQueue).toBe(0);
  });
});

describe("a sudden stream of 5,000 user events per second", () => {
  it.each(["m0", "m1"])("loses none on the way from %s to the other member", (sender) => {
    let heardCount = 0;
    const cluster = new Cluster({
      seed: 3,
      layer: "serf",
      digest: false,
      onEvent: (name, event) => {
        if (event.kind === "user" && name !== sender) heardCount += 1;
      },
    });
    cluster.addMany(2);
    cluster.join("m1", "m0");
    cluster.simulation.runFor(5_000);

    for (let index = 0; index < 5_000; index += 1) {
      cluster.simulation.call(sender, (core, nowMs) => {
        if (core instanceof Serf)
          core.userEvent(`e${index}`, undefined, { coalesce: false }, nowMs);
      });
      cluster.simulation.runFor(0.2);
    }
    cluster.simulation.runFor(1_000);

    expect(heardCount).toBe(5_000);
  });
});
