/**
 * `node tools/run/publish.mjs FOLDER [--first]`: publishes the packed packages of a folder, except the
 * versions that the registry has. So it can be repeated after a failure.
 *
 * The workflow of a release cannot create a package. So without `--first` nothing is published unless
 * the registry knows every name.
 *
 * The job that may publish checks out only this file and `workspace.mjs`: import nothing else.
 */
import { execFileSync, spawnSync } from "node:child_process";
import { readdirSync } from "node:fs";
import { basename, dirname, resolve } from "node:path";
import { isMain, npmCommand } from "./workspace.mjs";

/** The `package.json` of a packed package. */
export function manifestIn(file) {
  // GNU tar would take the `C:` of a whole path for a host.
  const words = ["-xzOf", basename(file), "package/package.json"];
  return JSON.parse(execFileSync("tar", words, { cwd: dirname(file), encoding: "utf8" }));
}

/** @returns `undefined` if the registry does not know the name. @throws if it gives no answer. */
function publishedVersions(name) {
  const words = ["view", name, "versions", "--json", "--prefer-online"];
  const { status, stdout, stderr, error } = spawnSync(...npmCommand("npm", words), {
    encoding: "utf8",
  });
  if (error) throw error;
  if (status === 0) return [JSON.parse(stdout)].flat();
  if (/\bE404\b/.test(stdout)) return undefined;
  throw new Error(`the registry lookup of ${name} failed:\n${stderr}`);
}

/** @returns the exit code. */
function publish(folder, mayCreate) {
  const packages = readdirSync(folder)
    .filter((file) => file.endsWith(".tgz"))
    .map((name) => resolve(folder, name))
    .map((file) => ({ ...manifestIn(file), file }))
    .map((each) => ({ ...each, published: publishedVersions(each.name) }));
  const unknown = packages.filter(({ published }) => published === undefined);
  if (packages.length === 0) throw new Error(`there is no packed package in ${folder}`);
  if (unknown.length > 0 && !mayCreate) {
    const names = unknown.map(({ name }) => name).join(", ");
    console.error(
      `Not found in the registry: ${names}. Publish the first version manually: see docs/releasing.md`,
    );
    return 1;
  }
  for (const { name, version, file, published = [] } of packages) {
    if (published.includes(version)) {
      console.log(`${name}@${version} is already published`);
      continue;
    }
    const words = ["publish", "--access=public", "--loglevel=warn", file];
    execFileSync(...npmCommand("npm", words), { stdio: "inherit" });
  }
  return 0;
}

if (isMain(import.meta.url)) {
  const [, , folder, flag] = process.argv;
  if (folder === undefined)
    throw new Error("specify the directory that contains the packed packages");
  process.exitCode = publish(folder, flag === "--first");
}
