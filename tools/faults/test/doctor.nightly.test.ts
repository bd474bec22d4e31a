/** Tests `serf doctor` against every scenario, and verifies the fix suggested on each host. */
import { describe, expect, it } from "vitest";
import type { ScenarioRun } from "../src/run-doctor-scenario.ts";
import { doctorScenarios } from "../src/doctor-scenarios.ts";
import {
  canRunScenarios,
  expected,
  runScenario,
  SCENARIO_TIMEOUT_MS,
} from "./doctor-expectations.ts";

/**
 * Scenarios in which the test applies only the fix suggested on the faulty host (`sick`), and not
 * the fix suggested on the seed. A working fix depends on the faulty host's firewall rules, keyring
 * file or new address, which the seed cannot know.
 */
const ONLY_BY_SICK = new Set([
  "wrong keyring",
  "vanished address",
  "cut off",
  "nothing to or from the seed",
]);

/** Pairs each scenario with every host whose suggested fix should be tested. */
function testCases(names: readonly string[]): (readonly [string, ScenarioRun["by"]])[] {
  return names.flatMap((scenario) =>
    (["sick", "seed"] as const)
      .filter((by) => (scenario === "healthy" ? by === "sick" : expected[scenario]?.[by]?.length))
      .filter((by) => by === "sick" || !ONLY_BY_SICK.has(scenario))
      .map((by) => [scenario, by] as const),
  );
}

const SETUPS: readonly (readonly [
  string,
  Pick<ScenarioRun, "theirs" | "isIpv6">,
  readonly string[],
])[] = [
  ["our agents", {}, Object.keys(doctorScenarios)],
  [
    "IPv6",
    { isIpv6: true },
    [
      "healthy",
      "no UDP in",
      "MTU 1280",
      "MTU 1100, repaired",
      "wrong key",
      "wrong address",
      "agent killed",
    ],
  ],
  [
    "our agent among HashiCorp's",
    { theirs: ["seed", "other"] },
    ["healthy", "no UDP out", "wrong key", "back with a wrong key"],
  ],
  [
    "HashiCorp's agents among ours",
    { theirs: ["other", "sick"] },
    ["healthy", "MTU 900", "paused", "agent killed"],
  ],
  [
    "HashiCorp's agents",
    { theirs: ["seed", "other", "sick"] },
    [
      "healthy",
      "no UDP in",
      "MTU 900",
      "wrong keyring",
      "seed restarted",
      "vanished address",
      "few open files",
    ],
  ],
];

it("defines expected findings for every scenario", () => {
  expect(Object.keys(expected).sort()).toEqual(Object.keys(doctorScenarios).sort());
});

describe.skipIf(!canRunScenarios()).each(SETUPS)("serf doctor with %s", (_, setup, names) => {
  it.concurrent.for(testCases(names))(
    "reports the cause once per host: %s, applying the fix suggested on %s",
    { timeout: SCENARIO_TIMEOUT_MS },
    async ([scenario, by], context) => {
      context.expect(await runScenario(scenario, by, setup)).toEqual(expected[scenario]);
    },
  );
});
