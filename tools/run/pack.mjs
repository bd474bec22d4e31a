/**
 * `npm run pack:packages [FOLDER]`: packs all published packages into `dist/packages`, as a release
 * does.
 */
import { execFileSync } from "node:child_process";
import { copyFileSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { fail, prepare, root, run } from "./prepare.mjs";

const { packageManager } = JSON.parse(readFileSync(join(root, "package.json"), "utf8"));
const isWindows = process.platform === "win32";

/** The names of the published packages. */
export function publishedPackages() {
  return ["packages", "apps"]
    .flatMap((group) => readdirSync(join(root, group)).map((name) => join(root, group, name)))
    .map((folder) => JSON.parse(readFileSync(join(folder, "package.json"), "utf8")))
    .filter((manifest) => manifest.private !== true)
    .map((manifest) => manifest.name);
}

/**
 * Packs them. In `target` only packages of the same name and version are replaced.
 *
 * @returns the file of each name.
 */
export function packInto(target) {
  mkdirSync(target, { recursive: true });
  const packed = mkdtempSync(join(tmpdir(), "serf-pack-"));
  // Also after `fail`, which ends the process.
  process.on("exit", () => rmSync(packed, { recursive: true, force: true }));
  const filters = publishedPackages().map((name) => `--filter=${name}`);
  const hooks = `--config.pnpmfile=${join(root, "tools", "run", "packed-manifest.cjs")}`;
  const status = run(
    isWindows ? "npx.cmd" : "npx",
    [
      "--yes",
      packageManager,
      hooks,
      ...filters,
      "--recursive",
      "pack",
      "--pack-destination",
      packed,
    ],
    { stdio: ["ignore", "ignore", 2], shell: isWindows },
  );
  if (status !== 0) fail("Packing failed: see the lines above.");
  const files = readdirSync(packed).map((name) => {
    copyFileSync(join(packed, name), join(target, name));
    return join(target, name);
  });
  return new Map(files.map((file) => [manifestIn(file).name, file]));
}

/** The `package.json` of a packed package. */
export function manifestIn(file) {
  const words = ["-xzOf", file, "package/package.json"];
  return JSON.parse(execFileSync("tar", words, { encoding: "utf8" }));
}

/** The files of a package and of those of ours that it needs: npm has none of them yet. */
export function withOurs(name, packages, found = new Set()) {
  found.add(packages.get(name));
  for (const needed of Object.keys(manifestIn(packages.get(name)).dependencies ?? {})) {
    if (packages.has(needed)) withOurs(needed, packages, found);
  }
  return [...found];
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  await prepare();
  const [, , given] = process.argv;
  const own = join(root, "dist", "packages");
  // A release publishes all that is there, so no older version may stay.
  if (given === undefined) rmSync(own, { recursive: true, force: true });
  const packages = packInto(given === undefined ? own : resolve(given));
  console.log("\nTo install one of them, with those that it needs:");
  for (const name of packages.keys()) {
    const [file, ...needed] = withOurs(name, packages);
    const isProgram = manifestIn(file).bin !== undefined;
    const files = [file, ...needed].join(" \\\n    ");
    console.log(`\n  npm install ${isProgram ? "--global " : ""}${files}`);
  }
}
