import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { figureNames } from "../src/figures.ts";
import { filledPage, root, withBlocks } from "../src/pages.ts";
import { newsPlot, pagesOf, verdictOf } from "../src/report.ts";
import { readResults, type Values } from "../src/results.ts";

const saved = readResults(join(root, "docs/bench/cluster.json"));
const read = (path: string): string => readFileSync(join(root, path), "utf8");
const blocksOf = (values: Values) => pagesOf({ ...saved, values })["docs/bench/cluster.md"] ?? {};

describe("the manual", () => {
  it.each(Object.entries(pagesOf(saved)))(
    "has the figures of cluster.json in %s (npm run bench:cluster -- --report)",
    async (path, blocks) => {
      expect(read(path)).toBe(await filledPage(path, blocks));
    },
  );

  it("has the plot of cluster.json", () => {
    expect(read("docs/bench/news.svg")).toBe(newsPlot(saved));
  });

  it("has figures that support the README's reason about news", () => {
    expect(verdictOf(saved.values, "event")?.kind).toBe("better");
  });

  it("names the version of HashiCorp's program in the README's table", () => {
    const blocks = pagesOf({ ...saved, reference: "9.8.7" })["README.md"];

    expect(blocks?.["headline"]).toContain("| this project | HashiCorp Serf 9.8.7 |");
  });

  it("has every figure for both programs", () => {
    expect(figureNames.filter((name) => verdictOf(saved.values, name) === undefined)).toEqual([]);
  });
});

describe("a verdict", () => {
  it.each([
    ["event", [10, 20, 900], [400], "20 × better"],
    ["start", [100, 200], [50], "3.0 × worse"],
    ["calls", [300], [100], "3.0 × better"],
    ["calls", [100], [150], "1.5 × worse"],
    ["cpu-at-rest", [109], [100], "about the same"],
    ["cpu-at-rest", [125], [100], "1.3 × worse"],
    ["restart-alone", [2_000], [10_000], "better"],
    ["through-crash", [0], [100], "worse"],
  ] as const)("on %s with %j beside %j is: %s", (name, ours, reference, text) => {
    expect(verdictOf({ [name]: { ours, reference } }, name)?.text).toBe(text);
  });
});

describe("the page", () => {
  it("lists where we are better and where worse", () => {
    const { summary } = blocksOf({
      event: { ours: [10], reference: [400] },
      start: { ours: [150], reference: [20] },
    });

    expect(summary).toBe(
      "**Better:**\n\n- an event reaches 16 members\n\n**Worse:**\n\n- start of an agent",
    );
  });

  it("shows neither a wait that was given up nor a missing value as a time", () => {
    const { members } = blocksOf({ restart: { ours: [1_500, 2_500], reference: [10_000] } });

    expect(members).toContain("| 2,000 ms (1,500 to 2,500) | over 10,000 ms | better |");
    expect(members).toContain("| 16 members join and agree | not measured | not measured |");
  });
});

describe("marked places", () => {
  const page = "a\n<!-- figures: x -->\nold\n<!-- /figures -->\nb\n";

  it("get the new text, and the rest of the page stays", () => {
    expect(withBlocks(page, { x: "$& new" })).toBe(
      "a\n<!-- figures: x -->\n\n$& new\n\n<!-- /figures -->\nb\n",
    );
  });

  it.each([page, `<!-- figures: y -->\nprose\n${page}`])("must have both marks", (text) => {
    expect(() => withBlocks(text, { y: "new" })).toThrow("needs the lines <!-- figures: y -->");
  });
});
