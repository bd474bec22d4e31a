/** `npx vitest run reproducible.nightly`: builds the last commit's AOT binary twice. */
import { execFile } from "node:child_process";
import { createHash } from "node:crypto";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, it, onTestFinished } from "vitest";
import { root } from "../../bundle/workspace.mjs";

const run = promisify(execFile);

/** Builds the binary in a new clone, without cached results, and returns its checksum. */
async function checksumOfBuild(path: string, variables: Record<string, string>): Promise<string> {
  const directory = mkdtempSync(join(tmpdir(), "serf-reproducible-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const clone = join(directory, path);
  await run("git", ["clone", "--quiet", root, clone]);
  const env = { ...process.env, ...variables };
  const { stdout } = await run(process.execPath, ["tools/run/executable.mjs"], { cwd: clone, env });
  expect(stdout).toContain("(AOT)");
  return createHash("sha256")
    .update(readFileSync(join(clone, "dist", "serf")))
    .digest("hex");
}

it("the AOT binary does not depend on the directory, time or locale of its build", async () => {
  const first = await checksumOfBuild("a", { TZ: "UTC", LC_ALL: "C" });
  const second = await checksumOfBuild("other/clone", { TZ: "Asia/Tokyo", LC_ALL: "sv_SE.UTF-8" });

  expect(second).toBe(first);
}, 1_800_000);
