import { expect, it } from "vitest";
import { Cluster } from "../support/cluster.ts";

it("an event too large for a packet reaches every member as fast as a small event", () => {
  const cluster = new Cluster({
    seed: 1,
    memberCount: 40,
    options: { userEventSizeLimit: 9_216 },
  }).form();
  const { simulation } = cluster;
  simulation.runFor(5_000);
  const deliveryMs = (name: string, bytes: number): number => {
    const startMs = simulation.nowMs;
    cluster.call("m3", (core, nowMs) =>
      core.userEvent(name, new Uint8Array(bytes), { coalesce: false }, nowMs),
    );
    const hasAll = (): boolean =>
      cluster.names.every((member) => cluster.userEvents(member).includes(name));
    simulation.runUntil(hasAll, { withinMs: 5_000 });
    return simulation.nowMs - startMs;
  };

  const smallMs = deliveryMs("small", 100);
  const largeMs = deliveryMs("large", 9_000);

  expect(largeMs).toBeLessThanOrEqual(smallMs + 50);
  simulation.runFor(60_000);
  expect(cluster.userEvents("m7")).toEqual(["small", "large"]);
});
