import { describe, expect, it } from "vitest";
import { holdAfterChange, holdAt, NO_HOLD } from "../../src/member/flap-damping.ts";

/** One letter per second: `p` is usable and `c` is not. In the result, a hold is `c` too. */
function shownAfter(states: string): string {
  let hold = NO_HOLD;
  return states.replaceAll(/./g, (letter, second: number) => {
    if (second > 0 && letter !== states[second - 1]) hold = holdAfterChange(hold, second * 1_000);
    hold = holdAt(hold, second * 1_000);
    return hold.releaseMs === undefined ? letter : "c";
  });
}

describe("the hold for flapping", () => {
  it("does not hold an instance that is restarted twice in a minute", () => {
    expect(shownAfter("ppccppppccpp")).toBe("ppccppppccpp");
  });

  it("lets an instance change at most six times a minute at any pace of flapping", () => {
    for (const [good = "", bad = ""] of ["pc", "cp"]) {
      for (let goodS = 1; goodS <= 25; goodS += 1) {
        for (const badS of [1, 2, goodS]) {
          const period = good.repeat(goodS) + bad.repeat(badS);
          const shown = shownAfter(period.repeat(180).slice(0, 180));
          const times = [...shown.matchAll(/(?<=(.))(?!\1)./g)].map(({ index }) => index);

          const crowded = times.filter((time, at) => (times[at + 6] ?? Infinity) - time < 60);
          expect({ period, crowded }).toEqual({ period, crowded: [] });
        }
      }
    }
  });

  it("holds a flapping instance, and lets it back when it has been stable", () => {
    const shown = shownAfter("ppcc".repeat(10) + "p".repeat(60));

    expect(shown.slice(15, 50)).toBe("c".repeat(35));
    expect(shown.at(-1)).toBe("p");
  });
});
