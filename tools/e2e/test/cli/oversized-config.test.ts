import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { runCommand } from "@x/test-support/agent-process";
import { ourProgram } from "@x/test-support/programs";

it.each([
  ["web.hcl", 'service { name = "web" }', "must not exceed 1 MiB"],
  ["web.json", "{", "line 16000001, column 1"],
])("serf validate rejects a %s of 16 MB within a small heap", async (name, start, error) => {
  const directory = mkdtempSync(join(tmpdir(), "oversized-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  writeFileSync(join(directory, name), `${start}${"\n".repeat(16_000_000)}?`);
  const env = { NODE_OPTIONS: "--max-old-space-size=96" };

  const args = ["validate", `-config-dir=${directory}`];
  const { exitCode, stdout, stderr } = await runCommand(ourProgram(), args, { env });

  expect([exitCode, stdout + stderr]).toEqual([1, expect.stringContaining(error)]);
});
