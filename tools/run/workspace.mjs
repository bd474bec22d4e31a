/** Finds the project, its packages and npm. It has no dependencies, so it works before an install. */
import { existsSync, readdirSync, readFileSync, realpathSync } from "node:fs";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";

export const root = fileURLToPath(new URL("../../", import.meta.url));

/**
 * The folders of the packages, from the root: `packages/swim`. Only a folder with a manifest counts.
 * File managers leave files beside them, and git leaves the folders of packages on other branches.
 */
export function packageFolders(groups = ["packages", "apps", "tools"], checkout = root) {
  return groups
    .flatMap((group) => readdirSync(join(checkout, group)).map((name) => `${group}/${name}`))
    .filter((folder) => existsSync(join(checkout, folder, "package.json")))
    .sort();
}

/** The `package.json` in a folder. */
export function manifestOf(folder, checkout = root) {
  return JSON.parse(readFileSync(join(checkout, folder, "package.json"), "utf8"));
}

/**
 * Whether Node was started with this module. Its URL has no links in it, while the path on the command
 * line may have some: `/tmp` is a link on macOS.
 */
export function isMain(moduleUrl) {
  const [, script = ""] = process.argv;
  return existsSync(script) && realpathSync(script) === fileURLToPath(moduleUrl);
}

/**
 * How to start `npm` or `npx` without a shell, which would split paths at their blanks. On Windows
 * these are batch files, so Node runs the script that they would.
 * @returns the command and its arguments.
 */
export function npmCommand(name, args) {
  if (process.platform !== "win32") return [name, args];
  const script = join(dirname(process.execPath), "node_modules", "npm", "bin", `${name}-cli.js`);
  return [process.execPath, [script, ...args]];
}
