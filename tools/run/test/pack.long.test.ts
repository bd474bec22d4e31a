import { execFileSync } from "node:child_process";
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { expect, it, onTestFinished } from "vitest";

const script = fileURLToPath(new URL("../pack.mjs", import.meta.url));

it("packs into a folder, and leaves what else is in it", () => {
  const folder = mkdtempSync(join(tmpdir(), "serf-pack-test-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFileSync(join(folder, "notes.txt"), "keep me");
  writeFileSync(join(folder, "other-1.0.0.tgz"), "not ours");

  execFileSync(process.execPath, [script, folder], { stdio: "pipe" });

  expect(readFileSync(join(folder, "notes.txt"), "utf8")).toBe("keep me");
  expect(readFileSync(join(folder, "other-1.0.0.tgz"), "utf8")).toBe("not ours");
  expect(readdirSync(folder)).toContainEqual(expect.stringMatching(/^x-swim-.*\.tgz$/));
}, 300_000);
