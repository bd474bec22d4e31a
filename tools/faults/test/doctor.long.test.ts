/** Tests `serf doctor` against common faults. `doctor.nightly.test.ts` covers every scenario. */
import { describe, it } from "vitest";
import {
  canRunScenarios,
  expected,
  runScenario,
  SCENARIO_TIMEOUT_MS,
} from "./doctor-expectations.ts";

describe.skipIf(!canRunScenarios())("serf doctor", () => {
  it.concurrent.for([
    ["MTU 1100", "sick", {}],
    ["own MTU 1100", "seed", {}],
    ["large packets dropped", "sick", { isIpv6: true }],
    ["no UDP out", "sick", {}],
    ["no UDP in", "sick", { theirs: ["other"] }],
    ["no UDP in", "seed", { theirs: ["other", "sick"] }],
    ["nothing from the seed", "seed", {}],
    ["no TCP in", "sick", { theirs: ["other"] }],
    ["wrong keyring", "sick", {}],
    ["back with a wrong key", "seed", {}],
    ["seed restarted", "sick", {}],
    ["wrong address", "seed", {}],
    ["vanished address", "sick", { isIpv6: true }],
    ["failed while the seed was down", "seed", {}],
    ["seed refuses", "sick", { theirs: ["seed", "sick"] }],
    ["folder gone in its own mounts", "sick", { theirs: ["sick"] }],
  ] as const)(
    "reports the cause once per host and suggests a working fix: %s",
    { timeout: SCENARIO_TIMEOUT_MS },
    async ([scenario, by, setup], { expect }) => {
      expect(await runScenario(scenario, by, setup)).toEqual(expected[scenario]);
    },
  );
});
