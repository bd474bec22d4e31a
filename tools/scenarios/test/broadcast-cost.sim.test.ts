import { Serf } from "@x/serf";
import { expect, it } from "vitest";
import { Cluster, type ClusterSetup } from "../src/cluster.ts";

const MEMBERS = 32;

/**
 * Forms a cluster and lets it settle for ten seconds. Periodic push/pull is disabled, because its
 * connections would distort the stream counts that the tests check.
 */
function settled(setup: Partial<ClusterSetup> = {}): Cluster {
  const swim = { pushPullIntervalMs: 0 };
  const cluster = new Cluster({ seed: 1, layer: "serf", digest: false, swim, ...setup });
  cluster.add("m0");
  cluster.start(1, MEMBERS, 100);
  cluster.simulation.runFor(10_000);
  return cluster;
}

it("a tag change reaches all members with fewer than two datagrams per member", () => {
  const updated = new Set<string>();
  const cluster = settled({
    onEvent: (name, { kind }) => void (kind === "member-update" && updated.add(name)),
  });
  const { simulation } = cluster;
  const before = simulation.traffic().datagramsSent;

  cluster.setTags("m5", { role: "web" });
  simulation.runUntil(() => updated.size === MEMBERS, { withinMs: 20, everyMs: 1 });

  expect(simulation.traffic().datagramsSent - before).toBeLessThan(2 * MEMBERS);
});

it("a query without handlers gets each ack once, and opens no stream", () => {
  const reported: string[] = [];
  const { simulation } = settled({ onReport: (_name, { kind }) => void reported.push(kind) });
  const before = simulation.traffic().streamsDialled;
  const acked: string[] = [];
  const listener = { handleAck: (from: string) => void acked.push(from) };

  simulation.call("m5", (core, nowMs) => {
    if (core instanceof Serf) core.query("load", undefined, { ack: true }, listener, nowMs);
  });
  simulation.runFor(10_000);

  expect(acked).toHaveLength(MEMBERS);
  expect(reported).not.toContain("response-dropped");
  expect(simulation.traffic().streamsDialled).toBe(before);
});
