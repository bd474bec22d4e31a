import { expect, it } from "vitest";
import { ClusterModel } from "../../src/model/cluster-model.ts";
import { QueryTally } from "../../src/model/query-tally.ts";
import { record, records } from "../support/member-records.ts";

it("accounts for every member that a query names", () => {
  const model = new ClusterModel();
  model.membersListed([...records(3), record("dead", { status: "failed" })], 0);
  const nodes = [...model.members.keys()];
  const query = { name: "load", payload: "", nodes, tags: {}, timeoutMs: undefined };
  const tally = new QueryTally(query, model.members);

  tally.add({ kind: "response", from: "m0", payload: "fine" });
  tally.add({ kind: "ack", from: "m1" });
  tally.add({ kind: "done", missing: ["m2"] });

  expect(tally.groups).toEqual([{ payload: "fine", names: ["m0"] }]);
  expect([tally.silent, tally.missing]).toEqual([["m1"], ["dead", "m2"]]);
  expect(tally.acknowledgedCount).toBe(2);
});

it("counts the members that match a filter which only RE2 can evaluate", () => {
  const model = new ClusterModel();
  model.membersListed(records(3), 0);
  const query = {
    name: "load",
    payload: "",
    nodes: [],
    tags: { role: "(?i)web" },
    timeoutMs: undefined,
  };
  const tally = new QueryTally(query, model.members);

  tally.add({ kind: "ack", from: "m0" });
  expect(tally.expectedCount).toBe(1);
  tally.add({ kind: "done", missing: ["m1"] });
  expect(tally.expectedCount).toBe(2);
});

it.each([
  [{}, ["db", "lost", "web"], 4],
  [{ role: "^web$" }, ["web"], 2],
  // The page cannot evaluate this filter, so it cannot rule any member out.
  [{ role: "(?i)web" }, ["db", "lost", "web"], 1],
])("remembers the unreachable members that %j may select", (tags, names, expectedCount) => {
  const members = [
    record("own", { tags: { role: "web" } }),
    record("db", { tags: { role: "db" }, status: "failed" }),
    record("lost", { condition: "missing" }),
    record("retired", { tags: { role: "web" }, status: "left" }),
    record("web", { tags: { role: "web" }, status: "failed" }),
  ];
  const model = new ClusterModel();
  model.membersListed(members, 0);
  const query = { name: "load", payload: "", nodes: [], tags, timeoutMs: undefined };
  const tally = new QueryTally(query, model.members);

  tally.add({ kind: "ack", from: "own" });
  tally.add({ kind: "done", missing: [] });

  expect(tally.unheard.map(({ name }) => name)).toEqual(names);
  expect(tally.expectedCount).toBe(expectedCount);
});

it.each([
  [[], ["m0"]],
  [
    ["m0", "going"],
    ["m0", "going"],
  ],
])("expects a leaving member only if the query names it: %j", (nodes, names) => {
  const model = new ClusterModel();
  model.membersListed([...records(1), record("going", { status: "leaving" })], 0);
  const query = { name: "load", payload: "", nodes, tags: {}, timeoutMs: undefined };

  const tally = new QueryTally(query, model.members);

  expect(new Set(tally.unheard.map(({ name }) => name))).toEqual(new Set(names));
  expect(tally.expectedCount).toBe(names.length);
});
