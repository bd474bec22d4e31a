/** Vitest and turbo ignore a pattern that matches nothing, so a moved file would go unnoticed. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { root } from "../../run/bundle/workspace.mjs";
import { files } from "./project-files.ts";

/** Expands `a/{b,c}` to `a/b` and `a/c`. */
function expandBraces(pattern: string): readonly string[] {
  const [group, choices] = /\{([^{}]*)\}/.exec(pattern) ?? [];
  if (group === undefined || choices === undefined) return [pattern];
  return choices.split(",").flatMap((choice) => expandBraces(pattern.replace(group, choice)));
}

it("every path in the configuration of Vitest and turbo matches a file", () => {
  const path = /(?<="(?:\$TURBO_ROOT\$\/)?)\{?(?:packages|apps|tools)\/[^"]+/g;
  const patterns = files("vitest.config.ts", "*turbo.json")
    .flatMap((file) => readFileSync(join(root, file), "utf8").match(path) ?? [])
    // A directory need not have both kinds of test.
    .flatMap((pattern) => expandBraces(pattern.replace(".{long,nightly}", "")));

  expect(patterns).not.toEqual([]);
  expect(patterns.filter((pattern) => files(pattern.replace("**/", "")).length === 0)).toEqual([]);
});
