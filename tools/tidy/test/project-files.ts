/** Lists the project's files without Git, because a ZIP download has no repository. */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { root } from "../../run/bundle/workspace.mjs";

/**
 * Converts a pattern to the source of a regular expression, with `wildcard` in place of each `*`.
 */
function patternSource(pattern: string, wildcard: string): string {
  return pattern.replaceAll(/[^\w*]/g, String.raw`\$&`).replaceAll(/\*+/g, wildcard);
}

/**
 * Regular expressions for `.git` and the entries of `.gitignore`. The conversion supports only the
 * syntax that our `.gitignore` uses: names, paths and `*`.
 */
const IGNORED = [".git", ...readFileSync(join(root, ".gitignore"), "utf8").split("\n")]
  .filter((line) => line !== "" && !line.startsWith("#"))
  .map((line) => new RegExp(`(^|/)${patternSource(line.replace(/\/$/, ""), "[^/]*")}$`));

function filesUnder(prefix: string): string[] {
  return readdirSync(join(root, prefix), { withFileTypes: true }).flatMap((entry) => {
    const path = prefix + entry.name;
    if (IGNORED.some((pattern) => pattern.test(path))) return [];
    if (entry.isDirectory()) return filesUnder(`${path}/`);
    return entry.isFile() ? [path] : [];
  });
}

const ALL_FILES = filesUnder("").sort();

/**
 * Lists the files that `.gitignore` does not exclude, as paths relative to the project's root.
 *
 * @param pathspecs - as for `git ls-files`: `*` also matches `/`, and a directory matches all of
 *   its files. Default: every file.
 */
export function files(...pathspecs: readonly string[]): string[] {
  const sources = pathspecs.map((pathspec) => patternSource(pathspec, ".*"));
  const wanted = new RegExp(`^(${sources.join("|") || ".*"})(/|$)`);
  return ALL_FILES.filter((path) => wanted.test(path));
}
