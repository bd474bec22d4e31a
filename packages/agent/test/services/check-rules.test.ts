import type { CheckState } from "@x/serf/services";
import { describe, expect, it } from "vitest";
import { CheckRules } from "../../src/services/checks/check-rules.ts";

const STATES: Readonly<Record<string, CheckState>> = { p: "passing", w: "warning", c: "critical" };

/** Results and states by their first letters, one per second. */
function statesAfter(results: string, counts = { rise: 2, fall: 2 }): string {
  const rules = new CheckRules(counts);
  return results.replaceAll(/./g, (letter, second: number) => {
    rules.observe(STATES[letter] ?? "critical", second * 1_000);
    return rules.state.charAt(0);
  });
}

describe("CheckRules", () => {
  it("is critical without a result, and counts the first one at once", () => {
    expect(new CheckRules({ rise: 2, fall: 2 }).state).toBe("critical");
    expect(["p", "w", "c"].map((first) => statesAfter(first))).toEqual(["p", "w", "c"]);
  });

  it("changes after `fall` worse or `rise` better results in a row", () => {
    expect(statesAfter("pcpccpcpp")).toBe("ppppccccp");
    expect(statesAfter("pcccpcppp", { rise: 1, fall: 3 })).toBe("pppcppppp");
    expect(statesAfter("pcppp", { rise: 3, fall: 1 })).toBe("pcccp");
  });

  it("changes only as far as all those results agree", () => {
    expect(statesAfter("pwcc")).toBe("ppwc");
    expect(statesAfter("cpwpp")).toBe("ccwwp");
  });

  it("asks to confirm only the first failure sooner", () => {
    const rules = new CheckRules({ rise: 2, fall: 4 });

    const asked = (["passing", "critical", "critical", "passing"] as const).map((result) => {
      rules.observe(result, 0);
      return rules.hasFirstFailure;
    });

    expect(asked).toEqual([false, true, false, false]);
  });

  it("does not hold a service that is restarted twice in a minute", () => {
    expect(statesAfter("ppccppppccpp")).toBe("pppccppppccp");
  });

  it.each([1, 2])(
    "changes at most six times a minute at any pace of flapping (counts of %i)",
    (count) => {
      for (const [good, bad] of ["pc", "cp", "pw"]) {
        for (let goodS = 1; goodS <= 25; goodS += 1) {
          for (const badS of [1, 2, goodS]) {
            const period = `${good?.repeat(goodS)}${bad?.repeat(badS)}`;
            const states = statesAfter(period.repeat(180).slice(0, 180), {
              rise: count,
              fall: count,
            });
            const times = [...states.matchAll(/(?<=(.))(?!\1)./g)].map(({ index }) => index);

            const crowded = times.filter((time, at) => (times[at + 6] ?? Infinity) - time < 60);
            expect({ period, crowded }).toEqual({ period, crowded: [] });
          }
        }
      }
    },
  );

  it("holds a flapping service critical, and lets it back when it has been stable", () => {
    const states = statesAfter("ppcc".repeat(10) + "p".repeat(60));

    expect(states.slice(15, 50)).toBe("c".repeat(35));
    expect(states.at(-1)).toBe("p");
  });
});
