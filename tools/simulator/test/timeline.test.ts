import { describe, expect, it } from "vitest";
import { seeds, textOf, Timeline } from "@x/simulator";
import { heartbeatCluster } from "./support/heartbeat-cluster.ts";
import { ToyCluster } from "./support/toy-cluster.ts";

const BAD_NETWORK = {
  latency: { kind: "log-normal", medianMs: 20, sigma: 0.6 },
  jitterMs: 5,
  lossRatio: 0.1,
  duplicateRatio: 0.05,
  reorderRatio: 0.05,
  corruptRatio: 0.01,
} as const;

describe("the same seed", () => {
  it.each(seeds(10))("gives the same timeline, digest and counts (seed %i)", (seed) => {
    const run = (): unknown[] => {
      const simulation = heartbeatCluster(30, { seed, network: BAD_NETWORK, silenceMs: 4_000 });
      simulation.partition([["m0", "m1", "m2"]]).forMs(3_000);
      simulation.pause("m4").forMs(2_000);
      simulation.drift("m5", 1.01);
      simulation.runFor(10_000);
      return [simulation.digest(), simulation.traffic(), simulation.timeline.last(50)];
    };

    expect(run()).toEqual(run());
  });

  it("gives a digest that is the same on every JavaScript engine", () => {
    const simulation = heartbeatCluster(10, { seed: 1, network: BAD_NETWORK });

    simulation.runFor(5_000);

    expect(simulation.digest()).toBe(
      "fdb12b02086013441aee7511e8b321f0240fb7715fc62243636864d1b254f0e3",
    );
  });
});

describe("changing the seed or one payload byte", () => {
  it("changes the digest", () => {
    const digest = (seed: number, last: number): string => {
      const cluster = new ToyCluster(2, { seed, network: { jitterMs: 1 } });
      cluster.send("a", "b", 1, 2, last);
      cluster.simulation.runFor(10);
      return cluster.simulation.digest();
    };

    expect(new Set([digest(1, 3), digest(2, 3), digest(1, 4)]).size).toBe(3);
  });
});

describe("Timeline", () => {
  it("keeps the last entries, oldest first, and counts them all", () => {
    const timeline = new Timeline({ keep: 3 });
    timeline.name(0, "a");
    timeline.name(1, "b");

    for (let size = 1; size <= 5; size += 1) {
      timeline.record(size * 10, "datagram-sent", 0, 1, size, Uint8Array.from([size]));
    }

    expect(timeline.count).toBe(5);
    expect(timeline.last(100).split("\n")).toEqual([
      "      30.000  datagram-sent     a -> b 3 <03>",
      "      40.000  datagram-sent     a -> b 4 <04>",
      "      50.000  datagram-sent     a -> b 5 <05>",
    ]);
    expect(timeline.last(1)).toBe("      50.000  datagram-sent     a -> b 5 <05>");
  });

  it("counts entries even when it retains none", () => {
    const timeline = new Timeline({ keep: 0, digest: false });
    timeline.record(1, "timeout", 0, -1, 0);
    timeline.record(2, "timeout", 0, -1, 0);

    expect([timeline.count, timeline.last(5)]).toEqual([2, ""]);
  });

  it("returns an empty digest when disabled and rejects a negative keep option", () => {
    const timeline = new Timeline({ digest: false });
    timeline.record(1, "timeout", 0, -1, 0);

    expect(timeline.digest()).toBe("");
    expect(() => new Timeline({ keep: -1 })).toThrow("keep must be a whole number >= 0, got -1");
  });

  it("produces the same final digest when intermediate digests are read", () => {
    const record = (readsDigest: boolean): string => {
      const timeline = new Timeline();
      for (let index = 0; index < 1_000; index += 1) {
        timeline.record(index, "datagram-sent", 1, 2, index, `entry ${index}`);
        if (readsDigest && index % 7 === 0) timeline.digest();
      }
      return timeline.digest();
    };

    expect(record(true)).toBe(record(false));
  });
});

describe("textOf", () => {
  it("formats any value on one line, with bytes in hexadecimal", () => {
    expect(
      textOf({
        kind: "joined",
        payload: Uint8Array.from([1, 255]),
        tags: new Map([["role", "web"]]),
        seen: new Set([1n]),
        error: new TypeError("no"),
        none: undefined,
        list: [null, true],
      }),
    ).toBe(
      '{ kind: "joined", payload: <01ff>, tags: Map[["role", "web"]], seen: Set[1], error: TypeError("no"), none: undefined, list: [null, true] }',
    );
  });

  it("truncates long byte arrays and deeply nested values", () => {
    const deep: { next?: unknown } = {};
    deep.next = deep;

    expect(textOf(new Uint8Array(40))).toBe("<00000000000000000000000000000000… 40 B>");
    expect(textOf(deep)).toBe("{ next: { next: { next: { next: { next: { next: … } } } } } }");
  });
});
