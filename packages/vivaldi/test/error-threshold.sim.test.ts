/** Tests the README's threshold for `error`. `bench/accuracy-table.ts` prints the full results. */
import { expect, it } from "vitest";
import { errorBands } from "./support/error-bands.ts";

it("estimates beat a constant guess clearly up to an error of 1, and hardly above it", () => {
  const [low, middle, high] = errorBands([0.5, 1, Infinity], [1]).map(
    ({ estimated, guessed }) => estimated / guessed,
  );

  expect(low).toBeLessThan(0.25);
  expect(middle).toBeLessThan(0.5);
  expect(high).toBeGreaterThan(0.75);
});
