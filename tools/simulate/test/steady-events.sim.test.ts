import { Serf } from "@x/serf";
import { describe, expect, it } from "vitest";
import { Cluster } from "../src/cluster.ts";
import { TalkingCluster } from "./support/talking-cluster.ts";

describe("steady user events among 16 members", () => {
  // The plain policy needs 540 datagrams for one event per second, and 1,020 for more.
  it.each([
    { perSecond: 1, datagramsPerMinute: 240, usualMs: 10, longestMs: 20 },
    { perSecond: 10, datagramsPerMinute: 720, usualMs: 10, longestMs: 20 },
    // The collector gathers them for 120 ms.
    { perSecond: 100, datagramsPerMinute: 1_020, usualMs: 70, longestMs: 200 },
  ])(
    "reach everybody soon, in fewer datagrams than with the plain policy: $perSecond per second",
    ({ datagramsPerMinute, longestMs, perSecond, usualMs }) => {
      const talking = new TalkingCluster(16, 3);
      // In the first second members learn how many events there are.
      talking.talk(perSecond, 1);

      expect(talking.talk(perSecond, 5)).toBeLessThanOrEqual(datagramsPerMinute);

      talking.cluster.simulation.runFor(longestMs);
      const times = talking.timesToAll();
      expect(times[times.length >> 1]).toBeLessThanOrEqual(usualMs);
      expect(times.at(-1)).toBeLessThanOrEqual(longestMs);
    },
  );

  it("reach everybody soon if one member sends them all, wherever it stands in the ring", () => {
    const talking = new TalkingCluster(16, 3);

    for (const sender of talking.names) talking.talk(30, 1, [sender]);
    talking.cluster.simulation.runFor(200);

    expect(talking.timesToAll().at(-1)).toBeLessThanOrEqual(200);
  });

  it.each([10, 20])("do not pile up in the queues: %i per second", (perSecond) => {
    const talking = new TalkingCluster(16, 3);

    talking.talk(perSecond, 15);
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
