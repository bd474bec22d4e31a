import { h } from "preact";
import { render } from "preact-render-to-string";
import { describe, expect, it } from "vitest";
import { ClusterModel } from "../../src/model/cluster-model.ts";
import { titleOf } from "../../src/model/cluster-summary.ts";
import { shortClockText } from "../../src/model/format-time.ts";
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

const clock = (atMs: number): string => shortClockText(atMs, 60_000);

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

  it("gives the span of the last failure, and the age of its end", () => {
    const model = modelOf(
      [record("a"), record("b")],
      [1_000, { kind: "failed", names: ["a"] }],
      [20_000, { kind: "failed", names: ["b"] }],
    );

    expect(textOf(model)).toContain(
      `Last failure: a, b, noticed from ${clock(1_000)} to ${clock(20_000)} (40 s ago). `,
    );
  });

  it("names both members of the last failure, whatever was recorded between them", () => {
    const changes = [{ kind: "health", service: "web", id: "web", state: "critical" }] as const;
    const model = modelOf(
      [record("a"), record("b")],
      [1_000, { kind: "failed", names: ["a"] }],
      [2_000, { kind: "health", names: ["m0"], changes, omittedCount: 0 }],
      [3_000, { kind: "user", name: "deploy", payload: "" }],
      [4_000, { kind: "failed", names: ["b"] }],
    );

    expect(textOf(model)).toContain(`Last failure: a, b, noticed from ${clock(1_000)} to`);
  });

  it("gives each failed member its own age", () => {
    const model = modelOf([
      record("a", { status: "failed", sinceMs: 40_000, isSinceExact: true }),
      record("b", { status: "failed", sinceMs: 52_000, isSinceExact: true }),
    ]);

    expect(textOf(model)).toContain("have failed: a (20 s ago), b (8 s ago)");
  });

  it("claims neither to have watched during a pause, nor the time of a failure after it", () => {
    const model = modelOf(
      [record("a")],
      [30_000, { kind: "paused", recorder: "agent", fromMs: 0 }],
      [31_000, { kind: "failed", names: ["a"], mayBeLate: true }],
    );

    expect(textOf(model)).toContain(
      `noticed at ${clock(31_000)} (29 s ago), but it may have happened earlier. ` +
        `Watching since ${clock(30_000)}.`,
    );
  });

  it("does not lend one member's exact time to a member that has none", () => {
    const model = modelOf([
      record("a", { status: "failed", sinceMs: 48_000, isSinceExact: true }),
      record("b", { status: "failed", sinceMs: 55_000 }),
    ]);

    expect(textOf(model)).toContain("have failed: a (12 s ago), b (for more than 5 s)");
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
