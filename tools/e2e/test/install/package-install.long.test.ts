/** Packs each package, installs it into an empty directory, and runs its README example. */
import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { downloadEnv } from "@x/test-support";
import { afterAll, beforeAll, describe, expect, it } from "vitest";

const root = fileURLToPath(new URL("../../../../", import.meta.url));
const directory = mkdtempSync(join(tmpdir(), "packages-alone-"));
const tarballs = new Map<string, string>();

interface Manifest {
  name: string;
  version: string;
  devDependencies?: unknown;
  dependencies?: Record<string, string>;
}

/** Builds a tarball as publishing would, replacing `workspace:` ranges with versions. */
function pack(name: string): void {
  const source = join(root, "packages", name);
  const staged = join(directory, "staged", name);
  mkdirSync(staged, { recursive: true });
  execFileSync("cp", ["-r", "dist", "src", "README.md", "package.json", staged], { cwd: source });
  const manifest = JSON.parse(readFileSync(join(staged, "package.json"), "utf8")) as Manifest;
  delete manifest.devDependencies;
  for (const [dependency, range] of Object.entries(manifest.dependencies ?? {})) {
    if (range.startsWith("workspace:") && manifest.dependencies !== undefined) {
      manifest.dependencies[dependency] = `^${manifest.version}`;
    }
  }
  writeFileSync(join(staged, "package.json"), JSON.stringify(manifest));
  const output = execFileSync("npm", ["pack", "--json", "--pack-destination", directory], {
    cwd: staged,
    encoding: "utf8",
    stdio: ["ignore", "pipe", "ignore"],
  });
  const [{ filename }] = JSON.parse(output) as [{ filename: string }];
  tarballs.set(name, join(directory, filename));
}

/** Installs the tarballs into an empty directory, and returns the first README example's output. */
function runReadme(name: string, needs: readonly string[]): string {
  const place = join(directory, `alone-${name}`);
  mkdirSync(place);
  writeFileSync(join(place, "package.json"), '{"private": true, "type": "module"}');
  const files = [name, ...needs].map((needed) => tarballs.get(needed) ?? "");
  const words = ["install", "--no-audit", "--no-fund", "--prefer-offline", ...files];
  execFileSync("npm", words, { cwd: place, env: downloadEnv(), stdio: "ignore" });
  const readme = readFileSync(join(root, "packages", name, "README.md"), "utf8");
  const [, language, code = ""] = /```(ts|js)\n([\s\S]*?)```/.exec(readme) ?? [];
  writeFileSync(join(place, `program.${language}`), code);
  if (language === "ts") {
    // Compile away types and `await using`, as a user's build would.
    const tsc = join(root, "node_modules", "typescript", "bin", "tsc");
    const options = ["--module", "nodenext", "--target", "es2022", "--skipLibCheck", "--strict"];
    const types = ["--types", "node", "--typeRoots", join(root, "node_modules", "@types")];
    execFileSync(process.execPath, [tsc, ...options, ...types, "program.ts"], { cwd: place });
  }
  return execFileSync(process.execPath, ["program.js"], {
    cwd: place,
    encoding: "utf8",
    timeout: 60_000,
  });
}

describe("packages installed from tarballs into an empty directory", () => {
  beforeAll(() => {
    for (const name of ["vivaldi", "gossip-broadcast", "swim", "services", "serf"]) pack(name);
  }, 120_000);
  afterAll(() => rmSync(directory, { recursive: true, force: true }));

  it("@x/vivaldi runs its README example without other packages", () => {
    expect(runReadme("vivaldi", [])).toMatch(/^stockholm \d+ ms/);
  }, 120_000);

  it("@x/swim runs its README example with only @x/gossip-broadcast", () => {
    const output = runReadme("swim", ["gossip-broadcast"]);
    expect(output).toContain("eve is dead");
    expect(output).toContain("ben is left");
    expect(output).toContain("still here: ann");
  }, 120_000);

  it("@x/serf runs its README example as plain JavaScript", () => {
    const output = runReadme("serf", ["services", "swim", "gossip-broadcast", "vivaldi"]);
    expect(output).toContain("deploy v1.2.3");
  }, 120_000);
});
