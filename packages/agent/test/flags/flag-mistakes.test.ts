import { expect, it } from "vitest";
import { agentFlags } from "../../src/config/loading/agent-flags.ts";
import { missingValueWarnings } from "../../src/flags/flag-mistakes.ts";

it.each([
  ["-role -encrypt=KEY", ["-role -encrypt"]],
  ["-node web-1 -rejoin --role --encrypt KEY", ["-role -encrypt"]],
  ["-tag -tag a=b", ["-tag -tag"]],
  ["-role -rejoin -node -replay", ["-role -rejoin", "-node -replay"]],
  // `-node` is a value here, so `-encrypt` takes effect.
  ["-role -node -encrypt=KEY", ["-role -node"]],
  ["-role= -encrypt=KEY", []],
  ["-role=-encrypt", []],
  ["-role encrypt", []],
  ["-rejoin -encrypt=KEY", []],
  ["-encrypt - -protocol -1 -role", []],
  ["stray -role -encrypt=KEY", []],
  ["-- -role -encrypt=KEY", []],
])("finds the flags without a value in %s", (line, pairs) => {
  const warnings = missingValueWarnings(line.split(" "), agentFlags);

  expect(warnings.map((text) => text.match(/-\w+/g)?.slice(0, 2).join(" "))).toEqual(pairs);
});
