import { expect, it } from "vitest";
import { resolveSerfOptions } from "../src/serf-options.ts";

const swim = { advertiseEndpoint: { address: "127.0.0.1", port: 7_946 } };
const defaults = resolveSerfOptions({ name: "a", swim });

it.each([
  ["numeric strings", String],
  ["blank strings", () => ""],
])("accepts %s for every numeric option", (_, textOf) => {
  const texts = (options: object): object =>
    Object.fromEntries(
      Object.entries(options)
        .filter(([, value]) => typeof value === "number")
        .map(([name, value]) => [name, textOf(value)]),
    );
  const given = { name: "a", ...texts(defaults), swim: { ...swim, ...texts(defaults.swim) } };

  expect(resolveSerfOptions(given)).toEqual(defaults);
});

it("converts the numeric strings in lists and groups", () => {
  const options = resolveSerfOptions({
    name: "a",
    swim,
    reaskAt: ["0.5"],
    memberCoalesce: { coalescePeriodMs: "30", quiescentPeriodMs: "10" },
    userCoalesce: { coalescePeriodMs: "0", quiescentPeriodMs: "10" },
  } as never);

  expect(options.reaskAt).toEqual([0.5]);
  expect(options.memberCoalesce).toEqual({ coalescePeriodMs: 30, quiescentPeriodMs: 10 });
  expect(options.userCoalesce).toBeUndefined();
});

it.each([
  ["", true],
  ["true", true],
  ["false", false],
  ["0", false],
])("takes %j for the boolean protocol option verifyIncoming as %s", (text, expected) => {
  const options = resolveSerfOptions({
    name: "a",
    swim: { ...swim, verifyIncoming: text },
  } as never);

  expect(options.swim.verifyIncoming).toBe(expected);
});
