import { expect, it } from "vitest";
import { ClusterLineage } from "../../../src/events/start-offset/cluster-lineage.ts";
import { CLUSTER_LIMIT } from "../../../src/wire/session-codec.ts";

function meet(asker: ClusterLineage, other: ClusterLineage, nowMs: number): void {
  const answer = other.report("answer", nowMs);
  other.merge(asker.report("request", nowMs), nowMs, nowMs);
  asker.merge(answer, nowMs, nowMs);
}

it("a new member takes the id of the one that it asks, also if that is new too", () => {
  const [joiner, seed] = [new ClusterLineage(1, "new"), new ClusterLineage(2, "new")];

  meet(joiner, seed, 50);

  expect([joiner.cluster, seed.cluster, joiner.sinceMs(2)]).toEqual([2, 2, -Infinity]);
  expect(seed.sinceMs(1)).toBeUndefined();
});

it.each([1, 2])(
  "a member of cluster %i that was away learns when the two became one",
  (cluster) => {
    const [east, west] = [new ClusterLineage(1, "restored"), new ClusterLineage(2, "restored")];
    const away = new ClusterLineage(cluster, "restored");
    meet(east, west, 1_000);

    meet(away, west, 90_000);

    expect(away.cluster).toBe(1);
    expect([away.sinceMs(cluster), away.sinceMs(3 - cluster)]).toEqual([-Infinity, 1_000]);
  },
);

it("a lineage has a limit, and keeps its own cluster", () => {
  const lineage = new ClusterLineage(1, "restored");

  for (let id = 2; id < 3 * CLUSTER_LIMIT; id += 1)
    meet(lineage, new ClusterLineage(id, "restored"), id);

  expect(lineage.report("answer", 0).clusters).toHaveLength(CLUSTER_LIMIT);
  expect(lineage.sinceMs(1)).toBe(-Infinity);
});

it("a meeting says what it has changed", () => {
  const [east, west] = [new ClusterLineage(1, "restored"), new ClusterLineage(2, "restored")];
  const [away, joiner] = [new ClusterLineage(2, "restored"), new ClusterLineage(3, "new")];

  expect([
    east.merge(joiner.report("request", 0), 0, 0),
    joiner.merge(east.report("answer", 0), 0, 0),
    west.merge(east.report("answer", 0), 0, 0),
    away.merge(west.report("answer", 0), 0, 0),
    away.merge(west.report("answer", 0), 0, 0),
  ]).toEqual(["nothing", "adopted", "merged", "renamed", "nothing"]);
});

it("two clusters have been one since their members have listed each other", () => {
  const [east, west] = [new ClusterLineage(1, "restored"), new ClusterLineage(2, "restored")];

  east.merge(west.report("answer", 9_000), 500, 9_000);

  expect(east.sinceMs(2)).toBe(500);
});

it("a run of a cluster that only one side knows is not the other member's own", () => {
  const clusters = [
    { cluster: 2, ageMs: Infinity },
    { cluster: 3, ageMs: 40 },
  ];

  const sinceMs = new ClusterLineage(1, "restored").sinceMsOf(
    { cluster: 2, isNew: false, clusters },
    100,
  );

  expect([1, 3, 4].map(sinceMs)).toEqual([100, 60, -Infinity]);
});
