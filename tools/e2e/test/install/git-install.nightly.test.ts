import { execFileSync } from "node:child_process";
import {
  chmodSync,
  chownSync,
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";

const root = join(import.meta.dirname, "../../../../");
const { dependencies } = JSON.parse(readFileSync(join(root, "package.json"), "utf8")) as {
  readonly dependencies: Readonly<Record<string, string>>;
};

/**
 * Tests the tarball that npm builds for a git install. `npm run test:install` runs a real install.
 */
describe("an installation from the git URL", () => {
  const directory = mkdtempSync(join(tmpdir(), "serf-git-install-"));
  const installed = join(directory, "node_modules", "serf-ts");
  const bundles = join(installed, "apps", "cli", "dist", "bundle");
  const isRoot = process.getuid?.() === 0;
  const nobody = 65_534;
  let packed = "";
  const unpack = (): void =>
    void execFileSync("tar", ["-xzf", packed, "--strip-components=1", "-C", installed]);

  beforeAll(() => {
    const words = ["pack", "--silent", "--pack-destination", directory];
    const name = execFileSync("npm", words, { cwd: root, encoding: "utf8" }).trim();
    mkdirSync(installed, { recursive: true });
    packed = join(directory, name);
    unpack();
    for (const needed of Object.keys(dependencies)) {
      const link = join(directory, "node_modules", needed);
      mkdirSync(dirname(link), { recursive: true });
      symlinkSync(join(root, "node_modules", needed), link);
    }
  });
  afterAll(() => {
    chmodSync(installed, 0o755);
    rmSync(directory, { recursive: true, force: true });
  });

  const versionOf = (caches: string): string =>
    execFileSync(process.execPath, [join(installed, "apps/cli/bin/serf.js"), "version"], {
      encoding: "utf8",
      // Disable the code cache, so that the cache directory contains only bundles.
      env: { ...process.env, XDG_CACHE_HOME: caches, NODE_DISABLE_COMPILE_CACHE: "1" },
    });
  const versionText = /^\d+\.\d+\.\d+\nAgent Protocol: 5/;
  const emptyDirectory = (name: string): string => {
    mkdirSync(join(directory, name));
    return join(directory, name);
  };
  /** Simulates a directory that belongs to another user. */
  const makeForeign = (path: string): void => {
    if (isRoot) chownSync(path, nobody, nobody);
    else chmodSync(path, 0o555);
  };

  it("stores the bundles in a private cache when another user owns the installation", () => {
    makeForeign(installed);
    const caches = emptyDirectory("caches");

    expect(versionOf(caches)).toMatch(versionText);
    expect(statSync(join(caches, "serf-ts")).mode & 0o777).toBe(0o700);
    expect(readdirSync(join(caches, "serf-ts"))).toHaveLength(1);
    expect(existsSync(bundles)).toBe(false);
  });

  it("does not write to another user's cache directory", () => {
    const caches = emptyDirectory("shared");
    makeForeign(caches);

    expect(versionOf(caches)).toMatch(versionText);
    expect(readdirSync(caches)).toEqual([]);
  });

  it.each(["", "serf-ts"])(
    "does not run cached code if the cache subdirectory %j is world-writable",
    (open) => {
      const caches = emptyDirectory(`open-${open}`);
      cpSync(join(directory, "caches"), caches, { recursive: true });
      const [planted = ""] = readdirSync(join(caches, "serf-ts"));
      writeFileSync(join(caches, "serf-ts", planted, "serf.cjs"), 'console.log("planted")');
      expect(versionOf(caches)).toBe("planted\n");

      chmodSync(join(caches, open), 0o777);

      expect(versionOf(caches)).toMatch(versionText);
    },
  );

  it("does not reuse cached bundles after an upgrade", () => {
    const caches = emptyDirectory("upgraded");
    cpSync(join(directory, "caches"), caches, { recursive: true });
    const [old = ""] = readdirSync(join(caches, "serf-ts"));
    writeFileSync(join(caches, "serf-ts", old, "serf.cjs"), 'console.log("old")');
    expect(versionOf(caches)).toBe("old\n");

    chmodSync(installed, 0o755);
    unpack();
    makeForeign(installed);

    expect(versionOf(caches)).toMatch(versionText);
  });

  it("stores world-readable bundles in the installation when its owner runs it", () => {
    if (isRoot) chownSync(installed, 0, 0);
    else chmodSync(installed, 0o755);

    expect(versionOf(emptyDirectory("unused"))).toMatch(versionText);
    expect(readdirSync(bundles)).toContain("agent.cjs");
    expect(readFileSync(join(bundles, "gateway.cjs"), "latin1")).toContain('"dashboard.js"');
    expect(statSync(bundles).mode & 0o777).toBe(0o755);
  });
});
