import { readdirSync, readFileSync } from "node:fs";
import { SeededRandom } from "@x/simulator";
import { describe, expect, it } from "vitest";
import type { FuzzTarget } from "../../src/fuzz/fuzz-target.ts";
import { targetNames, allTargets, shareOf } from "../../src/fuzz/all-targets.ts";
import { CASE_LIMITS, runFuzzer, violationOf } from "../../src/fuzz/fuzzer.ts";
import { CASE_COUNT } from "./campaign.ts";
import { regressionCorpus } from "./regression-corpus.ts";

/** A door that does the same with every input, or only with some. */
function fuzzed(make: () => FuzzTarget, limits?: { readonly ms: number; readonly bytes: number }) {
  const plan = { name: "rpc-answer", make, seeds: [Uint8Array.of(1)], caseCount: 3, seed: 1 };
  return runFuzzer({ ...plan, name: "rpc-answer", ...(limits && { limits }) });
}

describe("the fuzz campaign", () => {
  it("has the stated limits, and every door has its test and its share", () => {
    const folder = new URL(".", import.meta.url);
    const tests = readdirSync(folder)
      .filter((name) => name.endsWith(".fuzz.test.ts"))
      .map((name) => readFileSync(new URL(name, folder), "utf8"));

    expect(CASE_LIMITS).toEqual({ ms: 50, bytes: 64 * 2 ** 20 });
    expect(
      targetNames.reduce((sum, name) => sum + shareOf(name, CASE_COUNT), 0),
    ).toBeGreaterThanOrEqual(CASE_COUNT);
    for (const name of targetNames) expect(tests.join()).toContain(`"${name}"`);
  });

  it.each(targetNames)("begins at the %s door with inputs that say something", (name) => {
    expect(allTargets[name].recorded().length).toBeGreaterThan(0);
  });

  it.each(regressionCorpus)("$door: $what, which is mended", ({ door, hex }) => {
    const bytes = Uint8Array.from(Buffer.from(hex, "hex"));

    expect(violationOf(allTargets[door].make(), bytes, new SeededRandom(1))).toBeUndefined();
  });
});

describe("a finding", () => {
  it("tells what was thrown, and by which input", () => {
    const [finding] = fuzzed(() => () => {
      throw new TypeError("boom");
    });

    expect(finding?.what).toMatch(/^threw TypeError: boom/);
    expect(finding?.hex).toMatch(/^(?:[0-9a-f]{2})*$/);
  });

  it("is an input that takes too long each time", () => {
    const [finding] = fuzzed(() => () => spin(8), { ms: 5, bytes: Infinity });

    expect(finding?.what).toMatch(/^took \d+ ms$/);
  });

  it("is not an input that was slow once", () => {
    let runCount = 0;
    const make = (): FuzzTarget => () => {
      runCount += 1;
      if (runCount === 2) spin(20);
    };

    expect(fuzzed(make, { ms: 10, bytes: Infinity })).toEqual([]);
    expect(runCount).toBeGreaterThan(3);
  });

  it("is an input for which a door keeps too much memory", () => {
    const limits = { ms: Infinity, bytes: 2_000_000 };
    const hoarding = (): FuzzTarget => {
      const held: Uint8Array[] = [];
      return () => void held.push(new Uint8Array(4_000_000));
    };
    const wasteful = (): FuzzTarget => () => void new Uint8Array(4_000_000);

    expect(fuzzed(hoarding, limits)[0]?.what).toMatch(/^holds \d+ bytes$/);
    expect(fuzzed(wasteful, limits)).toEqual([]);
  });
});

/** Uses the processor. */
function spin(forMs: number): void {
  const endMs = performance.now() + forMs;
  const start = process.cpuUsage();
  for (;;) {
    const { system, user } = process.cpuUsage(start);
    if ((system + user) / 1_000 > forMs && performance.now() > endMs) return;
  }
}
