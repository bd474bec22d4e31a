import { spawnSync } from "node:child_process";
import fs from "node:fs";
import module from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { condaProgram } from "../../../tools/interop/src/conda-programs.ts";
import { ourProgram } from "../../../tools/interop/src/programs.ts";

const { words } = ourProgram();
const node = "flushCompileCache" in module ? process.execPath : condaProgram("node");
// The program as one file has no script, and no such cache.
const hasCache = node !== undefined && words.length > 0;
const NOBODY = 65_534;

function emptyHome(): string {
  const home = fs.mkdtempSync(join(tmpdir(), "serf-home-"));
  onTestFinished(() => fs.rmSync(home, { recursive: true }));
  return home;
}

/** Runs a command, which must work in any case. @returns the files that are then in `home`. */
function filesAfterCommand(home: string, more: NodeJS.ProcessEnv = {}): string[] {
  const options = { env: { HOME: home, ...more }, encoding: "utf8", timeout: 60_000 } as const;
  const { status, stdout, stderr } = spawnSync(node ?? "", [...words, "version"], options);
  expect([status, stderr]).toEqual([0, ""]);
  expect(stdout).toContain("Agent Protocol");
  return fs
    .readdirSync(home, { recursive: true, encoding: "utf8" })
    .map((name) => join(home, name))
    .filter((path) => fs.statSync(path).isFile());
}

describe.runIf(hasCache && process.platform !== "win32")("Node's compile cache", () => {
  it("is in a folder that only its owner can enter, and is written again if it is damaged", () => {
    const home = emptyHome();
    const [file = ""] = filesAfterCommand(home);
    expect(file).toContain(join(home, ".cache", "serf-ts"));
    expect(fs.statSync(join(home, ".cache", "serf-ts")).mode & 0o777).toBe(0o700);

    fs.truncateSync(file, 100);

    expect(filesAfterCommand(home)).toEqual([file]);
    expect(fs.statSync(file).size).toBeGreaterThan(100);
  });

  it.each([".cache", ".cache/serf-ts", ".cache/serf-ts/compiled"])(
    "is not used if others can write to %s",
    (name) => {
      const home = emptyHome();
      fs.mkdirSync(join(home, name), { recursive: true });
      fs.chmodSync(join(home, name), 0o777);

      expect(filesAfterCommand(home)).toEqual([]);
    },
  );

  it("is not used if its folder is a link", () => {
    const home = emptyHome();
    for (const name of [".cache", "elsewhere"]) fs.mkdirSync(join(home, name));
    fs.symlinkSync(join(home, "elsewhere"), join(home, ".cache", "serf-ts"));

    expect(filesAfterCommand(home)).toEqual([]);
  });

  it("leaves nothing in the home of another user, or in a read-only one", () => {
    const home = emptyHome();
    if (process.getuid?.() === 0) fs.chownSync(home, NOBODY, NOBODY);
    else fs.chmodSync(home, 0o555);

    filesAfterCommand(home, { XDG_CACHE_HOME: join(home, ".cache") });

    expect(fs.readdirSync(home)).toEqual([]);
  });
});
