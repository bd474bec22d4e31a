/** Tests the README's way to choose a server. `bench/accuracy-table.ts` prints the full results. */
import { readFileSync } from "node:fs";
import { SeededRandom } from "@x/simulator";
import { afterEach, expect, it, vi } from "vitest";
import { choicesOf } from "./support/nearest-server.ts";

afterEach(() => void vi.restoreAllMocks());

it("finds the nearest server in the example, although it is not among the first three", async () => {
  const log = vi.spyOn(console, "log").mockReturnValue();
  vi.spyOn(Math, "random").mockImplementation(new SeededRandom(1).toFunction());

  await import(new URL("../examples/nearest-member.mjs", import.meta.url).href);

  expect(log.mock.calls).toEqual([["stockholm 5 ms"]]);
});

it("has the whole .mjs example as the README's first example", () => {
  const read = (path: string): string => readFileSync(new URL(path, import.meta.url), "utf8");

  const [, first] = /```[jt]s\r?\n([^]*?)```/.exec(read("../README.md")) ?? [];

  expect(first).toBe(read("../examples/nearest-member.mjs"));
});

it("chooses better on real RTTs after also pinging the three best estimates", () => {
  const tooFarShare = (firstCount: number, candidateCount: number): number =>
    choicesOf({ firstCount, candidateCount }, 20).tooFarShare;

  const share = tooFarShare(3, 3);

  expect(share).toBeLessThan(0.1);
  expect(share).toBeLessThan(tooFarShare(3, 0) / 2);
  expect(share).toBeLessThan(tooFarShare(6, 0));
});
