import { h } from "preact";
import { render } from "preact-render-to-string";
import { describe, expect, it } from "vitest";
import { ClusterModel } from "../../src/model/cluster-model.ts";
import { titleOf } from "../../src/model/cluster-summary.ts";
import type { SourceMember } from "../../src/source/cluster-source.ts";
import { Headline } from "../../src/view/headline.tsx";
import { firstPage } from "../support/history-pages.ts";
import { record, records } from "../support/member-records.ts";

const WATCHING = /Watching since [^.]+\. Members that failed before then may not be listed\.$/;

function modelOf(others: readonly SourceMember[], ...facts: Parameters<typeof firstPage>[0]) {
  const model = new ClusterModel();
  model.historyRead(firstPage(facts));
  model.membersListed([...records(10), ...others], 0);
  return model;
}

function textOf(model: ClusterModel): string {
  const html = render(h(Headline, { model, nowMs: 60_000, open: () => {}, filter: () => {} }));
  return html.replaceAll(/<[^>]+>/g, "");
}

describe("Headline", () => {
  it("says since when it has been watching, before, during and after a failure", () => {
    const failure = [1_000, { kind: "failed", names: ["db"] }] as const;
    const models = [
      modelOf([]),
      modelOf([record("db", { status: "failed" })], failure),
      modelOf([record("db")], failure),
    ];

    for (const text of models.map(textOf)) expect(text).toMatch(WATCHING);
    expect(models.map((each) => textOf(each).includes("Last failure: db"))).toEqual([
      false,
      false,
      true,
    ]);
  });

  it("counts and names failed and missing members together", () => {
    const model = modelOf([
      record("cache", { condition: "missing" }),
      record("db", { status: "failed", sinceMs: 48_000, isSinceExact: true }),
    ]);

    expect(textOf(model)).toContain(
      "2 of 12 members have failed or are missing: db (12 s ago), cache (for more than 1 min)",
    );
    expect(titleOf(model)).toBe("1 failed, 1 missing – Serf");
  });

  it("counts the members that it does not name by their condition", () => {
    const model = modelOf([
      ...["a", "b", "c", "d"].map((name) => record(name, { status: "failed" })),
      ...["x", "y"].map((name) => record(name, { condition: "missing" })),
    ]);

    expect(textOf(model)).toContain("a, b, c and 1 more failed and 2 more missing.");
  });
});
