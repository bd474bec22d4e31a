import { Serf } from "@x/serf";
import { describe, expect, it } from "vitest";
import { Cluster } from "../src/cluster.ts";
import { EventLoadCluster } from "./support/event-load-cluster.ts";

describe("steady user events among 16 members", () => {
  /**
   * Sends `perSecond` events per second, and returns the datagrams sent per member per minute and
   * the median time for an event to reach all members. The datagram count excludes a one-second
   * warm-up, in which members adapt to the event rate.
   */
  function measure(
    perSecond: number,
    usesStandardGossip: boolean,
  ): { datagrams: number; medianMs: number } {
    const load = new EventLoadCluster(16, 3, () => ({ eagerGossip: !usesStandardGossip }));
    load.sendEvents(perSecond, 1);
    const datagrams = load.sendEvents(perSecond, 5);
    load.cluster.simulation.runFor(1_000);
    const times = load.timesToAll();
    return { datagrams, medianMs: times[times.length >> 1] ?? Infinity };
  }

  it.each([1, 10])(
    "spread ten times faster than with standard gossip, using fewer datagrams: %i per second",
    (perSecond) => {
      const [eager, standard] = [measure(perSecond, false), measure(perSecond, true)];

      expect(eager.medianMs).toBeLessThan(standard.medianMs / 10);
      expect(eager.datagrams).toBeLessThan(standard.datagrams);
    },
  );

  it("are batched at 100 per second, with a median latency below 500 ms", () => {
    const { datagrams, medianMs } = measure(100, false);

    expect(datagrams).toBeLessThan(2 * measure(10, false).datagrams);
    expect(medianMs).toBeLessThan(500);
  });

  it("reach all members within 500 ms from a single sender at any hash ring position", () => {
    const load = new EventLoadCluster(16, 3);

    for (const sender of load.names) load.sendEvents(30, 1, [sender]);
    load.cluster.simulation.runFor(500);

    expect(load.timesToAll().at(-1)).toBeLessThanOrEqual(500);
  });

  it.each([10, 20])("do not pile up in the queues: %i per second", (perSecond) => {
    const load = new EventLoadCluster(16, 3);

    load.sendEvents(perSecond, 15);
    expect(load.longestEventQueue).toBeLessThan(128);

    load.cluster.simulation.runFor(7_000);
    expect(load.longestEventQueue).toBe(0);
  });
});

describe("a sudden stream of 5,000 user events per second", () => {
  it.each(["m0", "m1"])("is delivered without loss from %s to its peer", (sender) => {
    let deliveredCount = 0;
    const cluster = new Cluster({
      seed: 3,
      layer: "serf",
      digest: false,
      onEvent: (name, event) => {
        if (event.kind === "user" && name !== sender) deliveredCount += 1;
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

    expect(deliveredCount).toBe(5_000);
  });
});
