import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { root } from "../../run/bundle/workspace.mjs";
import { recordedCommits } from "../../test-support/src/index.mjs";
import { files } from "./project-files.ts";

it("tests, scripts and pages name releases by version, not by commit", () => {
  const releases = [...recordedCommits()];
  const paths = files("*.ts", "*.tsx", "*.mjs", "*.cjs", "*.md", "*.yml", ".ci");

  const mentions = paths.flatMap((path) => {
    const text = readFileSync(join(root, path), "utf8");
    return releases
      .filter(([, commit]) => new RegExp(`\\b${commit.slice(0, 7)}`).test(text))
      .map(([version, commit]) => `${path}: write ${version} in place of ${commit}`);
  });

  expect(mentions).toEqual([]);
});
