import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { packageFolders, root } from "../../bundle/workspace.mjs";

interface Manifest {
  readonly name: string;
  readonly private?: boolean;
  readonly scripts?: Readonly<Record<string, string>>;
  readonly dependencies?: Readonly<Record<string, string>>;
}
const manifestOf = (directory: string): Manifest =>
  JSON.parse(readFileSync(join(root, directory, "package.json"), "utf8")) as Manifest;

/** Collects the third-party dependencies of these packages and of their workspace dependencies. */
function dependenciesOf(...directories: readonly string[]): Record<string, string> {
  const found: Record<string, string> = {};
  for (const directory of directories) {
    for (const [name, range] of Object.entries(manifestOf(directory).dependencies ?? {})) {
      if (!range.startsWith("workspace:")) found[name] = range;
      else Object.assign(found, dependenciesOf(name.replace("@x/", "packages/")));
    }
  }
  return found;
}

describe("the root package.json", () => {
  const { dependencies = {}, scripts = {} } = manifestOf(".");

  it("lists exactly the CLI's runtime dependencies and esbuild", () => {
    const { esbuild, ...others } = dependencies;

    expect(others).toEqual(dependenciesOf("apps/agent", "apps/dashboard", "packages/cli"));
    expect(esbuild).toMatch(/^\d/);
  });

  it("has no script that would trigger a build when npm installs from git", () => {
    const building = ["build", "prepare", "prepack", "preinstall", "install", "postinstall"];

    expect(Object.keys(scripts).filter((name) => building.includes(name))).toEqual([]);
  });
});

describe("a release", () => {
  it("gives all packages the same version, because the CLI bundles the libraries", () => {
    const { fixed } = JSON.parse(readFileSync(join(root, ".changeset/config.json"), "utf8")) as {
      readonly fixed: readonly (readonly string[])[];
    };
    const published = packageFolders(["packages", "apps"])
      .map((directory) => manifestOf(directory))
      .filter((manifest) => manifest.private !== true)
      .map((manifest) => manifest.name);

    expect(fixed).toEqual([published.sort()]);
  });
});
