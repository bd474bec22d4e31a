/** `serf doctor` beside every fault of `doctor-scenarios.ts`, with the remedy of each host that has one. */
import { describe, expect, it } from "vitest";
import type { ScenarioRun } from "../src/run-doctor-scenario.ts";
import { doctorScenarios } from "../src/doctor-scenarios.ts";
import {
  canRunScenarios,
  expected,
  runScenario,
  SCENARIO_TIMEOUT_MS,
} from "./doctor-expectations.ts";

/** From there, a remedy cannot know the firewall, keyring file or new address of the sick host. */
const ONLY_BY_SICK = new Set([
  "wrong keyring",
  "vanished address",
  "cut off",
  "nothing to or from the seed",
]);

/** The scene, and each host whose remedy is typed. */
function plays(names: readonly string[]): (readonly [string, ScenarioRun["by"]])[] {
  return names.flatMap((scene) =>
    (["sick", "seed"] as const)
      .filter((by) => (scene === "healthy" ? by === "sick" : expected[scene]?.[by]?.length))
      .filter((by) => by === "sick" || !ONLY_BY_SICK.has(scene))
      .map((by) => [scene, by] as const),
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

it("expects something of every scene", () => {
  expect(Object.keys(expected).sort()).toEqual(Object.keys(doctorScenarios).sort());
});

describe.skipIf(!canRunScenarios()).each(SETUPS)("serf doctor with %s", (_, setup, names) => {
  it.concurrent.for(plays(names))(
    "names the cause once on each host: %s, with the remedy of %s",
    { timeout: SCENARIO_TIMEOUT_MS },
    async ([scene, by], context) => {
      context.expect(await runScenario(scene, by, setup)).toEqual(expected[scene]);
    },
  );
});
