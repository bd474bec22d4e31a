/** Tests that gossip treats each peer correctly before that peer has pinged anybody. */
import { describe, expect, it } from "vitest";
import type { SwimKnobs } from "../src/cluster.ts";
import { EventLoadCluster } from "./support/event-load-cluster.ts";
import { JoinedCluster } from "./support/joined-cluster.ts";

describe("among members that have not pinged each other", () => {
  it.each([
    { layer: "serf", swim: {} },
    { layer: "serf", swim: { protocolVersion: 2 } },
    { layer: "swim", swim: {} },
  ] as const)("an update costs about one datagram per member: %j", ({ layer, swim }) => {
    const { cluster } = new JoinedCluster(30, 6_000, { layer, swim });
    const before = cluster.simulation.traffic().datagramsSent;

    cluster.setTags("m3", { version: "2" });
    cluster.simulation.runFor(10);

    const sentCount = cluster.simulation.traffic().datagramsSent - before;
    expect(sentCount).toBeGreaterThanOrEqual(29);
    expect(sentCount).toBeLessThanOrEqual(2 * 30);
  });

  it("events from a standard-gossip member reach every eager member in its next round", () => {
    const standard = { eagerGossip: false, probeIntervalMs: 0 };
    const load = new EventLoadCluster(16, 1, (name) => (name === "m3" ? standard : {}));

    load.sendEvents(0.7, 60, ["m3"]);

    expect(load.timesToAll().at(-1)).toBeLessThanOrEqual(210);
  });

  it("no standard-gossip member is made the collector of a busy cluster", () => {
    const standard = { eagerGossip: false, probeIntervalMs: 0 };
    const load = new EventLoadCluster(8, 1, (name) => (isLate(name) ? {} : standard));
    const eager = load.names.filter(isLate);

    load.sendEvents(100, 3, eager);
    load.cluster.simulation.runFor(3_000);

    expect(load.timesToAll(eager).at(-1)).toBeLessThanOrEqual(250);
  });
});

describe("a ping overrides the announced version", () => {
  it("of standard-gossip members, so that their parents forward on their behalf", () => {
    const standard = { eagerGossip: false, protocolVersion: 5 };
    const load = new EventLoadCluster(8, 1, (name) => (isLate(name) ? {} : standard));
    load.cluster.simulation.runFor(10_000);

    load.sendEvents(1, 16, load.names.filter(isLate));

    expect(load.timesToAll().at(-1)).toBeLessThanOrEqual(10);
  });

  it("of eager members, which then still batch their events at a collector", () => {
    const datagramsWith = (swim: SwimKnobs): number => {
      const load = new EventLoadCluster(8, 1, () => swim);
      load.cluster.simulation.runFor(10_000);
      return load.sendEvents(100, 3);
    };

    expect(datagramsWith({ protocolVersion: 1 })).toBeLessThanOrEqual(1.2 * datagramsWith({}));
  });
});

/** Selects the second half of eight members. */
function isLate(name: string): boolean {
  return Number(name.slice(1)) >= 4;
}
