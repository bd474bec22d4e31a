import { expect, it } from "vitest";
import { MergeHistory } from "../../../src/events/start-offset/merge-history.ts";
import { CLUSTER_LIMIT } from "../../../src/wire/session-codec.ts";

function pushPull(requester: MergeHistory, other: MergeHistory, nowMs: number): void {
  const response = other.report("response", nowMs);
  other.merge(requester.report("request", nowMs), nowMs, nowMs);
  requester.merge(response, nowMs, nowMs);
}

it("a new member adopts its seed's cluster ID, even if the seed is also new", () => {
  const [joiner, seed] = [new MergeHistory(1, "new"), new MergeHistory(2, "new")];

  pushPull(joiner, seed, 50);

  expect([joiner.cluster, seed.cluster, joiner.sinceMs(2)]).toEqual([2, 2, -Infinity]);
  expect(seed.sinceMs(1)).toBeUndefined();
});

it.each([1, 2])(
  "a member of cluster %i that was offline during a merge learns the merge time",
  (cluster) => {
    const [east, west] = [new MergeHistory(1, "restored"), new MergeHistory(2, "restored")];
    const offline = new MergeHistory(cluster, "restored");
    pushPull(east, west, 1_000);

    pushPull(offline, west, 90_000);

    expect(offline.cluster).toBe(1);
    expect([offline.sinceMs(cluster), offline.sinceMs(3 - cluster)]).toEqual([-Infinity, 1_000]);
  },
);

it("a merge history is bounded and never evicts the local cluster", () => {
  const mergeHistory = new MergeHistory(1, "restored");

  for (let id = 2; id < 3 * CLUSTER_LIMIT; id += 1)
    pushPull(mergeHistory, new MergeHistory(id, "restored"), id);

  expect(mergeHistory.report("response", 0).clusters).toHaveLength(CLUSTER_LIMIT);
  expect(mergeHistory.sinceMs(1)).toBe(-Infinity);
});

it("merge() returns how the merge history changed", () => {
  const [east, west] = [new MergeHistory(1, "restored"), new MergeHistory(2, "restored")];
  const [offline, joiner] = [new MergeHistory(2, "restored"), new MergeHistory(3, "new")];

  expect([
    east.merge(joiner.report("request", 0), 0, 0),
    joiner.merge(east.report("response", 0), 0, 0),
    west.merge(east.report("response", 0), 0, 0),
    offline.merge(west.report("response", 0), 0, 0),
    offline.merge(west.report("response", 0), 0, 0),
  ]).toEqual(["nothing", "adopted", "merged", "renamed", "nothing"]);
});

it("a new merge is recorded at the given merge time, not at the time of the push/pull", () => {
  const [east, west] = [new MergeHistory(1, "restored"), new MergeHistory(2, "restored")];

  east.merge(west.report("response", 9_000), 500, 9_000);

  expect(east.sinceMs(2)).toBe(500);
});

it.each([
  { togetherMs: 400, mergedMs: 400 },
  { togetherMs: -Infinity, mergedMs: 1_000 },
])("only a dated join backdates a known merge: $togetherMs", ({ mergedMs, togetherMs }) => {
  const [east, west] = [new MergeHistory(1, "restored"), new MergeHistory(2, "restored")];
  pushPull(east, west, 1_000);

  east.merge(west.report("response", 9_000), 9_000, 9_000, togetherMs);

  expect(east.sinceMs(2)).toBe(mergedMs);
});

it("an undated join shows that an unknown cluster ID belongs to the member's own cluster", () => {
  const [east, west] = [new MergeHistory(1, "restored"), new MergeHistory(2, "restored")];

  east.merge(west.report("response", 9_000), 9_000, 9_000, -Infinity);

  expect(east.sinceMs(2)).toBe(-Infinity);
});

it("sinceMsOf() treats a cluster as the peer's original cluster if neither merge history lists it", () => {
  const clusters = [
    { cluster: 2, ageMs: Infinity },
    { cluster: 3, ageMs: 40 },
  ];

  const sinceMs = new MergeHistory(1, "restored").sinceMsOf(
    { cluster: 2, isNew: false, clusters },
    100,
  );

  expect([1, 3, 4].map(sinceMs)).toEqual([100, 60, -Infinity]);
});
