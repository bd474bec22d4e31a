import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import {
  countOf,
  type FaultResults,
  type Measured,
  readResults,
  writeResults,
} from "../src/fault-results.ts";
import { faultTable } from "../src/fault-table.ts";

const metrics = {
  falseFailures: 0,
  agreeMs: 900,
  lostPerThousand: 0,
  cpuMsPerMemberMinute: 131.6,
  datagramsPerMemberMinute: 1_120,
};

function run(cluster: string, more: object = {}): Measured {
  return { cluster, fault: "killed", date: "2026-12-18", figures: { ...metrics, ...more } };
}

const results: FaultResults = {
  machine: "Node v24, 2 cores",
  memberCount: 24,
  measured: [
    run("ours", { detectMs: 9_000 }),
    run("ours", { detectMs: 3_400 }),
    run("ours", { detectMs: 3_000 }),
    run("reference"),
  ],
};

describe("faultTable", () => {
  it("shows the median of each measured metric, or a dash for a cluster without data", () => {
    const faults = [
      { name: "paused", title: "never measured" },
      { name: "killed", title: "three killed" },
    ];

    expect(faultTable(faults, results)).toEqual([
      "| fault                           |  ours | reference |",
      "| ------------------------------- | ----: | --------: |",
      "| **three killed**                |       |           |",
      "| failure known to all, s         |   3.4 |         – |",
      "| false failures                  |     0 |         0 |",
      "| all agree after the end, s      |   0.9 |       0.9 |",
      "| events lost, of 1,000           |     0 |         0 |",
      "| processor, ms per member-minute |   132 |       132 |",
      "| datagrams per member-minute     | 1,120 |     1,120 |",
    ]);
  });
});

describe("the results file", () => {
  it("saves measurements so that a later run can resume", () => {
    const directory = mkdtempSync(join(tmpdir(), "fault-results-"));
    try {
      const file = join(directory, "results.json");
      expect(readResults(file)).toBeUndefined();

      writeResults(file, results);

      const read = readResults(file);
      expect(read).toEqual(results);
      expect(countOf(results, "ours", "killed")).toBe(3);
      expect(countOf(results, "mixed", "killed")).toBe(0);
    } finally {
      rmSync(directory, { recursive: true });
    }
  });
});
