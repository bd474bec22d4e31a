/** A flood among our members must not flood those of the reference, which cannot slow its sender. */
import { expect, it } from "vitest";
import { StreamingCluster } from "./event-stream-scenario.ts";

const FLOOD_SECONDS = 4;
/** The cluster gives each member its own address. */
const PLAIN = { eagerGossip: false, advertiseEndpoint: { address: "10.0.0.1", port: 7_946 } };

// Each limit is what a plain member got from the release c1e7e54 in this story, and 3 % for chance.
it.each([
  { memberCount: 4, plainCount: 2, perSecond: 4_000, limitPerSecond: 424 },
  { memberCount: 16, plainCount: 8, perSecond: 1_000, limitPerSecond: 122 },
  { memberCount: 16, plainCount: 15, perSecond: 1_000, limitPerSecond: 98 },
])("plain members get no more datagrams than before, and ours all events: %j", (row) => {
  const { limitPerSecond, memberCount, perSecond, plainCount } = row;
  const isPlain = (name: string): boolean => Number(name.slice(1)) >= memberCount - plainCount;
  const cluster = new StreamingCluster({
    seed: 1,
    memberCount,
    optionsOf: (name) => (isPlain(name) ? { swim: PLAIN } : {}),
  });
  const { names, simulation } = cluster;
  const receivedCount = (): number =>
    names
      .filter(isPlain)
      .reduce((sum, name) => sum + simulation.traffic(name).datagramsReceived, 0);
  // Until everybody has been pinged by everybody, and knows who is plain.
  simulation.runFor(memberCount * 2_000);
  const before = receivedCount();

  cluster.stream(() => "m0", perSecond, FLOOD_SECONDS * 1_000);

  const receivedPerSecond = (receivedCount() - before) / plainCount / FLOOD_SECONDS;
  expect(receivedPerSecond).toBeLessThanOrEqual(limitPerSecond);
  const ours = names.filter((name) => !isPlain(name));
  expect(cluster.settle(ours, 10_000)).toEqual([]);
});
