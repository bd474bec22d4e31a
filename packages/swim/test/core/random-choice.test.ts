import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { chooseRows, randomIndex } from "../../src/core/random-choice.ts";
import { seededRandom } from "../harness/cluster.ts";

describe("chooseRows (behaviour specification §5.6)", () => {
  it("returns at most the requested number of distinct rows that pass the filter", async () => {
    await fc.assert(
      fc.property(fc.nat(200), fc.nat(10), fc.integer(), (rowCount, count, seed) => {
        const passes = (row: number): boolean => row % 3 !== 0;
        const rows = chooseRows(seededRandom(seed), rowCount, count, passes);

        expect(new Set(rows).size).toBe(rows.length);
        expect(rows.length).toBeLessThanOrEqual(count);
        for (const row of rows) expect(row < rowCount && passes(row)).toBe(true);
      }),
    );
  });

  it("misses no eligible row in a small table", async () => {
    await fc.assert(
      fc.property(fc.integer({ min: 1, max: 8 }), fc.integer(), (rowCount, seed) => {
        const rows = chooseRows(seededRandom(seed), rowCount, 3, (row) => row !== 0);
        expect(rows.length).toBe(Math.min(3, rowCount - 1));
      }),
    );
  });

  it("uses one random draw per row when all rows are requested", async () => {
    await fc.assert(
      fc.property(fc.integer({ min: 1, max: 40 }), fc.integer(), (rowCount, seed) => {
        let draws = 0;
        const random = seededRandom(seed);
        const counting = (): number => ((draws += 1), random());

        const rows = chooseRows(counting, rowCount, rowCount, () => true);

        expect(rows.toSorted((a, b) => a - b)).toEqual(
          Array.from({ length: rowCount }, (_, i) => i),
        );
        expect(draws).toBe(rowCount);
      }),
    );
  });

  it("returns no rows if the count is zero or the table is empty", () => {
    expect(
      chooseRows(
        () => 0.5,
        5,
        0,
        () => true,
      ),
    ).toEqual([]);
    expect(
      chooseRows(
        () => 0.5,
        0,
        5,
        () => true,
      ),
    ).toEqual([]);
  });

  it("terminates on a large table in which no row passes the filter", () => {
    let draws = 0;
    const random = (): number => ((draws += 1), 0.5);

    expect(chooseRows(random, 1_000, 3, () => false)).toEqual([]);
    expect(draws).toBe(3_000);
  });

  it("chooses each row equally often", () => {
    const random = seededRandom(3);
    const counts = [0, 0, 0, 0, 0];
    for (let turn = 0; turn < 5_000; turn += 1) {
      const [row = -1] = chooseRows(random, 5, 1, () => true);
      counts[row] = (counts[row] ?? 0) + 1;
    }

    for (const count of counts) expect(Math.abs(count - 1_000)).toBeLessThan(150);
  });

  it("stays in range if the random source returns 1", () => {
    expect(randomIndex(() => 1, 7)).toBe(6);
  });
});
