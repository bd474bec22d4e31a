import * as fc from "fast-check";
import { expect, it } from "vitest";
import { SortedNumberQueue } from "../../src/core/sorted-number-queue.ts";

it("SortedNumberQueue behaves like a sorted array", async () => {
  const steps = fc.array(fc.record({ isDrop: fc.boolean(), number: fc.nat(30) }), {
    maxLength: 60,
  });

  await fc.assert(
    fc.property(steps, (all) => {
      const line = new SortedNumberQueue();
      let list: number[] = [];
      for (const { isDrop, number } of all) {
        if (isDrop) {
          line.dropBelow(number);
          list = list.filter((one) => one >= number);
        } else if (!list.includes(number)) {
          line.add(number);
          list = [...list, number].sort((a, b) => a - b);
        }
        expect([[...line], line.lowest]).toEqual([list, list[0]]);
      }
    }),
  );
});
