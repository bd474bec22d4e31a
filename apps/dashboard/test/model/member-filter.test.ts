import { describe, expect, it } from "vitest";
import { ClusterModel } from "../../src/model/cluster-model.ts";
import { memberFilter } from "../../src/model/member-filter.ts";
import { record } from "../support/member-records.ts";

const model = new ClusterModel();
model.membersListed(
  [
    record("web-1", { tags: { role: "web", dc: "Paris" }, address: "10.0.0.1:7946" }),
    record("web-2", { tags: { role: "web", dc: "Oslo" }, status: "failed" }),
    record("db-1", { tags: { role: "db" }, address: "[fe80::7]:7946" }),
  ],
  0,
);

describe("memberFilter", () => {
  it.each([
    ["", ["db-1", "web-1", "web-2"]],
    ["role:web", ["web-1", "web-2"]],
    ["role=web failed", ["web-2"]],
    ["paris", ["web-1"]],
    ["DC:os", ["web-2"]],
    ["10.0.0.1:7946 web-1", ["web-1"]],
    ["fe80::7", ["db-1"]],
    ["constructor", []],
  ])("%j finds %j", (text, names) => {
    expect(
      model.memberList.filter(memberFilter(text, model.services)).map(({ name }) => name),
    ).toEqual(names);
  });
});
