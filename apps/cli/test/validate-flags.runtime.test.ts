import { spawnSync } from "node:child_process";
import { ourProgram } from "@x/test-support/programs";
import { expect, it } from "vitest";

function validate(line: string) {
  const { executable, words } = ourProgram();
  return spawnSync(executable, [...words, "validate", ...line.split(" ")], { encoding: "utf8" });
}

it.each([
  ["-bnd=127.0.0.1", /^flag provided but not defined: -bnd\n.*Did you mean "-bind"\?\n$/],
  ["-protocol -encrypt=secret", /^Warning: -protocol takes the following -encrypt.*\n.*error\n$/],
])("serf validate %s prints the error and the usage, but no key", (line, error) => {
  const { status, stdout, stderr } = validate(line);

  expect([status, stderr]).toEqual([1, expect.stringMatching(error)]);
  expect(stdout).toMatch(/^Usage: serf validate/);
  expect(stdout + stderr).not.toContain("=secret");
});

it.each([
  ["-join 127.0.0.1 127.0.0.2", 1],
  ["-bind=127.0.0.1 127.0.0.2", 0],
])("serf validate %s exits with %i, by the agent's rule for stray arguments", (line, exitCode) => {
  const { status, stdout } = validate(line);

  expect([status, stdout]).toEqual([exitCode, expect.stringContaining("is not a flag")]);
});
