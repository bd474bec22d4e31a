import { existsSync, readdirSync, readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { files } from "./project-files.ts";

const root = fileURLToPath(new URL("../../../", import.meta.url));
const workflowsDirectory = join(root, ".github/workflows");
const names = readdirSync(workflowsDirectory)
  .filter((name) => !name.startsWith("."))
  .sort();
const { scripts } = JSON.parse(readFileSync(join(root, "package.json"), "utf8")) as {
  readonly scripts: Readonly<Record<string, string>>;
};

/**
 * Checks this project's rules for GitHub Actions workflows. The YAML syntax is not checked here,
 * because the format check already validates it.
 */
describe("workflows", () => {
  it.each(names)("%s declares permissions, pins actions and uses only existing scripts", (name) => {
    const text = readFileSync(join(workflowsDirectory, name), "utf8");
    const actions = [...text.matchAll(/uses: (\S+)/g)].map((match) => match[1] ?? "");
    const called = [...text.matchAll(/\b(?:npm run|pnpm) (?:--silent )?([\w:]+)/g)]
      .map((match) => match[1] ?? "")
      .filter((word) => !["install", "changeset"].includes(word));
    const paths = [...text.matchAll(/(?:tools|packages|packaging)\/[\w./-]+/g)].map(
      ([path]) => path,
    );

    expect(text).toMatch(/^permissions:/m);
    expect(text).toMatch(/timeout-minutes:/);
    // Actions must be pinned to a commit, because a tag can be moved.
    for (const action of actions) expect(action).toMatch(/^[\w-]+\/[\w-]+@[0-9a-f]{40}$/);
    expect(text.match(/uses: actions\/checkout@/g) ?? []).toHaveLength(
      text.match(/persist-credentials: false/g)?.length ?? 0,
    );
    expect(called.filter((word) => !(word in scripts))).toEqual([]);
    expect(paths.filter((path) => !existsSync(join(root, path)))).toEqual([]);
  });

  it("run every nightly test, and select only nightly tests that exist", () => {
    const testFiles = files("*.nightly.test.ts");
    const filters = names.flatMap(
      (name) =>
        readFileSync(join(workflowsDirectory, name), "utf8").match(/[\w.-]+\.nightly/g) ?? [],
    );

    expect(filters.filter((name) => !testFiles.some((path) => path.includes(name)))).toEqual([]);
    expect(testFiles.filter((path) => !filters.some((name) => path.includes(name)))).toEqual([]);
  });

  it("test the oldest supported Node version in CI", () => {
    const text = readFileSync(join(workflowsDirectory, "ci.yml"), "utf8");
    const { engines } = JSON.parse(
      readFileSync(join(root, "packages/swim/package.json"), "utf8"),
    ) as { readonly engines: { readonly node: string } };

    expect(text).toContain(`"${/[\d.]+/.exec(engines.node)?.[0]}"`);
  });

  it("grant no write permission to release jobs that run npm dependencies", () => {
    const text = readFileSync(join(workflowsDirectory, "release.yml"), "utf8");
    const jobs = text.split(/^ {2}(?=[\w-]+:$)/m).slice(1);
    const publishing = jobs.filter((job) => /id-token: write/.test(job));

    expect(publishing).toHaveLength(1);
    expect(publishing[0]?.match(/run: .*/g)).toEqual(["run: node tools/run/publish.mjs packages"]);
    const checkedOut = publishing[0]?.match(/(?<=^ +\/)tools\S+/gm) ?? [];
    const imports = checkedOut.flatMap(
      (path) => readFileSync(join(root, path), "utf8").match(/(?<=from ")(?!node:)[^"]+/g) ?? [],
    );
    expect(checkedOut).toEqual(["tools/run/publish.mjs", "tools/run/workspace.mjs"]);
    expect(imports).toEqual(["./workspace.mjs"]);
    const working = jobs.filter((each) => /npm run|npx|changeset version/.test(each));
    expect(working).not.toEqual([]);
    for (const job of working) expect(job).not.toMatch(/: write/);
  });
});
