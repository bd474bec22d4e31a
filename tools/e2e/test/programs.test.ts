import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { afterEach, describe, expect, it, onTestFinished, vi } from "vitest";
import { ourProgram, referenceProgram } from "@x/test-support/programs";

/** Returns a new directory in which `serf` runs a shell command. */
function directoryWithSerf(command: string): string {
  const directory = mkdtempSync(join(tmpdir(), "programs-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  writeFileSync(join(directory, "serf"), `#!/bin/sh\n${command}\n`, { mode: 0o755 });
  return directory;
}

describe("referenceProgram", () => {
  afterEach(() => void vi.unstubAllEnvs());

  it.each([
    ["/nope", "SERF_REFERENCE names /nope, which cannot be run"],
    [process.execPath, `SERF_REFERENCE names ${process.execPath}, which is not HashiCorp Serf`],
  ])("rejects SERF_REFERENCE=%s with a clear error", (executable, message) => {
    vi.stubEnv("SERF_REFERENCE", executable);

    expect(() => referenceProgram()).toThrow(message);
  });

  it.skipIf(process.platform === "win32")("skips our own serf on the PATH", () => {
    const { executable, words } = ourProgram();
    const ours = directoryWithSerf(`exec "${[executable, ...words].join('" "')}" "$@"`);
    const theirs = directoryWithSerf('[ "$1" = version ] && echo "Agent Protocol: 5"');
    vi.stubEnv("SERF_REFERENCE", undefined);
    vi.stubEnv("PATH", ours + delimiter + theirs);

    expect(referenceProgram()?.executable).toBe(join(theirs, "serf"));
  });

  it("requires HashiCorp Serf in the full suite, but not because CI is set", () => {
    for (const name of ["SERF_REFERENCE", "TEST_FULL"]) vi.stubEnv(name, undefined);
    vi.stubEnv("PATH", "/nope");
    vi.stubEnv("CI", "true");
    expect(referenceProgram()).toBeUndefined();

    vi.stubEnv("TEST_FULL", "1");

    expect(() => referenceProgram()).toThrow("The full test suite needs HashiCorp Serf");
  });
});
