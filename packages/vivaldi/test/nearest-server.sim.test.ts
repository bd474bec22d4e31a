/** Tests the README's way to choose a server. `bench/accuracy-table.ts` prints the full results. */
import { readFileSync } from "node:fs";
import { SeededRandom } from "@x/simulator";
import { CoordinateClient } from "@x/vivaldi";
import { afterEach, expect, it, vi } from "vitest";
import { extraLatencies } from "./support/nearest-server.ts";

afterEach(() => void vi.restoreAllMocks());

it("finds the nearest server in the example, although it is not among the first three", async () => {
  const log = vi.spyOn(console, "log").mockReturnValue();
  vi.spyOn(Math, "random").mockImplementation(new SeededRandom(1).toFunction());
  const observe = vi.spyOn(CoordinateClient.prototype, "observe");

  await import(new URL("../examples/nearest-member.mjs", import.meta.url).href);

  expect(log.mock.calls).toEqual([["stockholm 5 ms"]]);
  const { contexts } = observe.mock;
  expect(contexts.filter((client) => client === contexts.at(-1))).toHaveLength(6);
});

it("has the whole .mjs example as the README's first example", () => {
  const read = (path: string): string => readFileSync(new URL(path, import.meta.url), "utf8");

  const [, first] = /```[jt]s\r?\n([^]*?)```/.exec(read("../README.md")) ?? [];

  expect(first).toBe(read("../examples/nearest-member.mjs"));
});

it.each([
  { serverCount: 10, pingCount: 6 },
  { serverCount: 30, pingCount: 18 },
])(
  "chooses better among $serverCount servers than $pingCount random pings do, on real RTTs",
  ({ serverCount, pingCount }) => {
    const [result] = extraLatencies({ serverCount, pingCounts: [pingCount], seedCount: 10 });

    expect(result?.vivaldiMs).toBeLessThan(0.75 * Number(result?.plainMs));
  },
);
