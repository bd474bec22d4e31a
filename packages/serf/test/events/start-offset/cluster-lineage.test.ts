import { expect, it } from "vitest";
import { ClusterLineage } from "../../../src/events/start-offset/cluster-lineage.ts";
import { CLUSTER_LIMIT } from "../../../src/wire/session-codec.ts";

function pushPull(requester: ClusterLineage, other: ClusterLineage, nowMs: number): void {
  const response = other.report("response", nowMs);
  other.merge(requester.report("request", nowMs), nowMs, nowMs);
  requester.merge(response, nowMs, nowMs);
}

it("a new member adopts its seed's cluster ID, even if the seed is also new", () => {
  const [joiner, seed] = [new ClusterLineage(1, "new"), new ClusterLineage(2, "new")];

  pushPull(joiner, seed, 50);

  expect([joiner.cluster, seed.cluster, joiner.sinceMs(2)]).toEqual([2, 2, -Infinity]);
  expect(seed.sinceMs(1)).toBeUndefined();
});

it.each([1, 2])(
  "a member of cluster %i that was offline during a merge learns the merge time",
  (cluster) => {
    const [east, west] = [new ClusterLineage(1, "restored"), new ClusterLineage(2, "restored")];
    const offline = new ClusterLineage(cluster, "restored");
    pushPull(east, west, 1_000);

    pushPull(offline, west, 90_000);

    expect(offline.cluster).toBe(1);
    expect([offline.sinceMs(cluster), offline.sinceMs(3 - cluster)]).toEqual([-Infinity, 1_000]);
  },
);

it("a lineage is bounded and never evicts the local cluster", () => {
  const lineage = new ClusterLineage(1, "restored");

  for (let id = 2; id < 3 * CLUSTER_LIMIT; id += 1)
    pushPull(lineage, new ClusterLineage(id, "restored"), id);

  expect(lineage.report("response", 0).clusters).toHaveLength(CLUSTER_LIMIT);
  expect(lineage.sinceMs(1)).toBe(-Infinity);
});

it("merge() returns how the lineage changed", () => {
  const [east, west] = [new ClusterLineage(1, "restored"), new ClusterLineage(2, "restored")];
  const [offline, joiner] = [new ClusterLineage(2, "restored"), new ClusterLineage(3, "new")];

  expect([
    east.merge(joiner.report("request", 0), 0, 0),
    joiner.merge(east.report("response", 0), 0, 0),
    west.merge(east.report("response", 0), 0, 0),
    offline.merge(west.report("response", 0), 0, 0),
    offline.merge(west.report("response", 0), 0, 0),
  ]).toEqual(["nothing", "adopted", "merged", "renamed", "nothing"]);
});

it("a new merge is recorded at the given merge time, not at the time of the push/pull", () => {
  const [east, west] = [new ClusterLineage(1, "restored"), new ClusterLineage(2, "restored")];

  east.merge(west.report("response", 9_000), 500, 9_000);

  expect(east.sinceMs(2)).toBe(500);
});

it.each([
  { togetherMs: 400, mergedMs: 400 },
  { togetherMs: -Infinity, mergedMs: 1_000 },
])("only a dated join backdates a known merge: $togetherMs", ({ mergedMs, togetherMs }) => {
  const [east, west] = [new ClusterLineage(1, "restored"), new ClusterLineage(2, "restored")];
  pushPull(east, west, 1_000);

  east.merge(west.report("response", 9_000), 9_000, 9_000, togetherMs);

  expect(east.sinceMs(2)).toBe(mergedMs);
});

it("an undated join shows that an unknown cluster ID belongs to the member's own cluster", () => {
  const [east, west] = [new ClusterLineage(1, "restored"), new ClusterLineage(2, "restored")];

  east.merge(west.report("response", 9_000), 9_000, 9_000, -Infinity);

  expect(east.sinceMs(2)).toBe(-Infinity);
});

it("sinceMsOf() treats a cluster as the peer's original cluster if neither lineage lists it", () => {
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
