/** Tests the README's way to choose a server. `bench/accuracy-table.ts` prints the full results. */
import { SeededRandom } from "@x/simulator";
import { afterEach, expect, it, vi } from "vitest";
import { choicesOf } from "./support/nearest-server.ts";

afterEach(() => void vi.restoreAllMocks());

it("finds the nearest server in the example, although it is not among the first three", async () => {
  const log = vi.spyOn(console, "log").mockReturnValue();
  vi.spyOn(Math, "random").mockImplementation(new SeededRandom(1).toFunction());

  await import(new URL("../examples/nearest-member.ts", import.meta.url).href);

  expect(log.mock.calls).toEqual([["stockholm 5 ms"]]);
});

it("chooses better on real RTTs after also pinging the three best estimates", () => {
  const tooFarShare = (firstCount: number, candidateCount: number): number =>
    choicesOf({ firstCount, candidateCount }, 20).tooFarShare;

  const share = tooFarShare(3, 3);

  expect(share).toBeLessThan(0.1);
  expect(share).toBeLessThan(tooFarShare(3, 0) / 2);
  expect(share).toBeLessThan(tooFarShare(6, 0));
});
