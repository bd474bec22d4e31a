/** `npm run release:rehearse` also runs these tests on the changelogs of the next version. */
import { readdirSync, readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { manifestOf, packageFolders, root } from "../../run/bundle/workspace.mjs";

function read(...path: readonly string[]): string {
  return readFileSync(join(root, ...path), "utf8").replaceAll("\r\n", "\n");
}

const published = packageFolders(["packages", "apps"])
  .map((directory) => ({ directory, manifest: manifestOf(directory) }))
  .filter(({ manifest }) => manifest["private"] !== true);
const programs = published.filter(({ manifest }) => manifest["bin"] !== undefined);

it("finds the programs", () => {
  expect(programs.map(({ directory }) => directory)).toEqual(["apps/agent", "apps/cli"]);
});

describe.each(programs)("the changelog of $directory", ({ directory, manifest }) => {
  it("says what changed for users in the current version", () => {
    const [, latest = ""] = read(directory, "CHANGELOG.md").split(/^## /m);

    expect(latest.split("\n")[0]).toBe(manifest["version"]);
    expect(latest).toMatch(/^- (?!Updated dependencies)/m);
  });

  // All packages get the next version, but a program inherits no entries from its libraries.
  it("has an entry for the next version, if there are pending changesets", () => {
    const name = String(manifest["name"]);
    const changesets = readdirSync(join(root, ".changeset"))
      .filter((file) => file.endsWith(".md") && file !== "README.md")
      .map((file) => read(".changeset", file));
    const entry = new RegExp(`^["']${name}["']: *(major|minor|patch)\\n[^]*?---\\s+\\S`, "m");

    expect(
      changesets.length === 0 || changesets.some((text) => entry.test(text)),
      `Select ${name} in a changeset that says what changes for its users`,
    ).toBe(true);
  });
});

it.each(published)("the changelog of $directory has no commit hashes", ({ directory }) => {
  expect(read(directory, "CHANGELOG.md")).not.toMatch(/^- [\da-f]{7,}:|\[[\da-f]{7,}\]/m);
});

describe("the changelog formatter", () => {
  const { changelog } = JSON.parse(read(".changeset", "config.json")) as { changelog: string };
  const formatter = createRequire(join(root, ".changeset", "config.json"))(changelog) as {
    getReleaseLine(changeset: object): string;
    getDependencyReleaseLine(changesets: readonly object[], updated: readonly object[]): string;
  };
  const changeset = { commit: "abcdef0", summary: "Adds flags:\n\n- `-a`" };

  it("writes a changeset as one list item, without its commit", () => {
    expect(formatter.getReleaseLine(changeset)).toBe("- Adds flags:\n\n  - `-a`");
  });

  it("lists no updated dependencies", () => {
    const updated = [{ name: "@x/swim", newVersion: "1.2.3" }];

    expect(formatter.getDependencyReleaseLine([changeset], updated)).toBe("");
    expect(formatter.getDependencyReleaseLine([], [])).toBe("");
  });
});
