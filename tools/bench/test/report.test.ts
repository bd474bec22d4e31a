import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { DETECTION_RUNS_MIN, figureNames, figures, headline } from "../src/metric-definitions.ts";
import { filledPage, root, withBlocks } from "../src/update-docs.ts";
import { latencyPlot, pagesOf, runCount, valuesOf, verdictOf } from "../src/report.ts";
import { readAllResults, type Values } from "../src/results.ts";

const saved = readAllResults();
const read = (path: string): string => readFileSync(join(root, path), "utf8");

function blocksOf(values: Values) {
  const results = { ...saved.cluster, values };
  const all = {
    cluster: results,
    resources: results,
    detection: results,
    handlers: results,
    leaves: results,
    "fault-injection": results,
  };
  return pagesOf(all)["docs/internals/benchmarks/cluster.md"] ?? {};
}

describe("the benchmark documentation", () => {
  it.each(Object.entries(pagesOf(saved)))(
    "has the saved results in %s (npm run bench cluster -- --report)",
    async (path, blocks) => {
      expect(read(path)).toBe(await filledPage(path, blocks));
    },
  );

  it("has the plot of the saved results", () => {
    expect(read("docs/internals/benchmarks/latency.svg")).toBe(latencyPlot(saved));
  });

  it("has results that support the claim of lower event latency", () => {
    expect(verdictOf(saved.cluster.values, "event")?.kind).toBe("better");
  });

  it("shows the HashiCorp Serf version in the README's table", () => {
    const blocks = pagesOf({ ...saved, cluster: { ...saved.cluster, reference: "9.8.7" } })[
      "README.md"
    ];

    expect(blocks?.["headline"]).toContain("HashiCorp Serf 9.8.7");
  });

  it("describes every suite's machine in the README", () => {
    const on = (machine: string) => ({ ...saved.cluster, machine });
    const small = on("2 cores (A)");
    const all = { cluster: small, resources: small, detection: small, "fault-injection": small };
    const text = (machine: string) =>
      pagesOf({ ...all, leaves: small, handlers: on(machine) })["README.md"]?.["headline"];

    expect(text("2 cores (B)")).toContain("one machine with 2 cores.");
    expect(text("16 cores (B)")).toContain("one machine with 2 or 16 cores.");
    expect(text("2 cores (B)")).toContain("The machine differs between rows.");
    expect(text("2 cores (A)")).not.toContain("The machine differs");
  });

  it("gives the README a hung service's removal with default and with equal check settings", () => {
    const values = {
      "service-hangs": { ours: [2_000], consul: [10_000] },
      "service-hangs-strict": { ours: [1_700], consul: [1_500] },
    };
    const faults = { ...saved["fault-injection"], values };

    const text = pagesOf({ ...saved, "fault-injection": faults })["README.md"]?.["headline"];

    expect(text).toMatch(/hung service in 2\.00 s, and Consul, .* in 10\.00 s\./);
    expect(text).toContain("we take 1.70 s and Consul takes 1.50 s");
  });

  it("compares each README row with one peer, and leaves no cell empty", () => {
    const lines = (pagesOf(saved)["README.md"]?.["headline"] ?? "").split("\n");
    const rows = lines
      .filter((line) => line.startsWith("| ") && !/^\| (Measurement|---) /.test(line))
      .map((line) => line.slice(2, -2).split(" | "));
    const titles = headline.map((name) => figures[name].headlineTitle ?? figures[name].title);

    expect(rows.map(([title = ""]) => title).toSorted()).toEqual(titles.toSorted());
    expect(rows.filter((cells) => cells.includes("–"))).toEqual([]);
  });

  it("has every result for this project and for a peer", () => {
    const values = valuesOf(saved);
    const incomplete = figureNames.filter((name) => {
      const peer = figures[name].section === "services" ? "consul" : "reference";
      return values[name]?.ours === undefined || values[name][peer] === undefined;
    });

    expect(incomplete).toEqual([]);
  });

  it.each(["ours", "one-file", "reference"] as const)(
    "has enough join samples for %s",
    (subject) => {
      expect(saved.cluster.values.join?.[subject]?.length).toBeGreaterThanOrEqual(20);
    },
  );

  it.each(["detection", "handlers", "leaves", "fault-injection"] as const)(
    "has enough runs for each result in %s.json",
    (suite) => {
      expect(runCount(saved[suite])).toBeGreaterThanOrEqual(DETECTION_RUNS_MIN);
    },
  );
});

describe("verdictOf", () => {
  it.each([
    ["event", [10, 20, 900], [400], "20 × better"],
    ["start", [100, 200], [50], "3.0 × worse"],
    ["calls", [300], [100], "3.0 × better"],
    ["calls", [100], [150], "1.5 × worse"],
    ["cpu-at-rest", [109], [100], "about the same"],
    ["cpu-at-rest", [125], [100], "1.3 × worse"],
    ["restart-alone", [2_000], [10_000], "better"],
    ["delivered-at-300", [0], [100], "worse"],
  ] as const)("reports %s of %j against %j as %s", (name, ours, reference, text) => {
    expect(verdictOf({ [name]: { ours, reference } }, name)?.text).toBe(text);
  });
});

describe("the cluster benchmark page", () => {
  it("summarises the metrics that are worse", () => {
    const { summary } = blocksOf({
      event: { ours: [10], reference: [400] },
      join: { "one-file": [100], ours: [600], reference: [300] },
      start: { "one-file": [60], ours: [10], reference: [20] },
    });

    expect(summary?.split("\n").slice(2)).toEqual([
      "| Convergence after 16 members join | 3.0 × better | 2.0 × worse |",
      "| Agent startup time | 3.0 × worse | 2.0 × better |",
    ]);
  });

  it("distinguishes timeouts and missing values from measured times", () => {
    const { members } = blocksOf({ restart: { "one-file": [1_500, 2_500], reference: [10_000] } });

    expect(members).toContain("| 2,000 ms (1,500 to 2,500) | – | over 10,000 ms | better |");
    expect(members).toContain("| Convergence after 16 members join | – | – |");
  });

  it("shows the costs of the standalone binary beside those of the npm package", () => {
    const { cost } = blocksOf({
      "memory-at-10": { ours: [75], "one-file": [90], reference: [15] },
    });

    expect(cost).toContain("| 90 MiB | 75 MiB | 15 MiB | 6.0 × worse |");
  });
});

describe("withBlocks", () => {
  const page = "a\n<!-- figures: x -->\nold\n<!-- /figures -->\nb\n";

  it("replaces only the text between the markers", () => {
    expect(withBlocks(page, { x: "$& new" })).toBe(
      "a\n<!-- figures: x -->\n\n$& new\n\n<!-- /figures -->\nb\n",
    );
  });

  it.each([page, `<!-- figures: y -->\nprose\n${page}`])(
    "throws if a marker is missing",
    (text) => {
      expect(() => withBlocks(text, { y: "new" })).toThrow("needs the lines <!-- figures: y -->");
    },
  );
});
