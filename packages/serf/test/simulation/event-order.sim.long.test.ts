/**
 * Tests that FIFO delivery adds almost no latency. An event should wait only for the previous event
 * from the same sender.
 */
import { SeededRandom } from "@x/simulator";
import { expect, it } from "vitest";
import { StreamingCluster } from "./event-stream-scenario.ts";

it.each([
  { memberCount: 16, senderCount: 5, perSecond: 15, bytes: 100, seconds: 20, limitMs: 50 },
  { memberCount: 16, senderCount: 5, perSecond: 50, bytes: 100, seconds: 10, limitMs: 80 },
  { memberCount: 4, senderCount: 2, perSecond: 80, bytes: 450, seconds: 60, limitMs: 100 },
  { memberCount: 4, senderCount: 3, perSecond: 1_000, bytes: 100, seconds: 3, limitMs: 100 },
])("events from several senders arrive in order with low latency: %j", (row) => {
  const { bytes, limitMs, memberCount, perSecond, seconds, senderCount } = row;
  const cluster = new StreamingCluster({ seed: 1, memberCount });
  const { names, promise, simulation } = cluster;
  const random = new SeededRandom(1);
  const chance = random.toFunction();
  const sentMs = new Map<string | undefined, number>();

  for (let count = 0; count < perSecond * seconds; count += 1) {
    sentMs.set(cluster.send(random.pick(names.slice(0, senderCount)), bytes), simulation.nowMs);
    // Wait an exponentially distributed time, so that the events form a Poisson process, as they
    // would with independent senders.
    simulation.runFor((-Math.log(1 - chance()) * 1_000) / perSecond);
  }

  expect(cluster.settle(names, 5_000)).toEqual([]);
  const toAllMs = new Map<string, number>();
  for (const { atMs, event } of cluster.told) {
    if (event.kind === "user") toAllMs.set(event.name, atMs - (sentMs.get(event.name) ?? NaN));
  }
  const medianMs = [...toAllMs.values()].toSorted((a, b) => a - b)[toAllMs.size >> 1];
  expect(promise.outOfOrder(names)).toEqual([]);
  expect(medianMs).toBeLessThan(limitMs);
});
