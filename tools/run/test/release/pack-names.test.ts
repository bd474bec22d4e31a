import { spawnSync } from "node:child_process";
import { existsSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it } from "vitest";
import { publishedPackages, withDependencies } from "../../release/pack.mjs";

it("selects a package and its transitive dependencies, each once", () => {
  const selected = (...names: string[]): string =>
    withDependencies(names).toSorted().join(" ").replaceAll("@x/", "");

  expect(selected("@x/vivaldi")).toBe("vivaldi");
  expect(selected("@x/swim", "@x/gossip-broadcast")).toBe("gossip-broadcast swim");
  expect(selected("@x/shards")).toBe("gossip-broadcast serf services shards swim vivaldi");
  // The CLI bundles its libraries.
  expect(selected("@x/serf-cli")).toBe("serf-cli");
  expect(withDependencies(publishedPackages())).toEqual(publishedPackages());
});

it.each(["vivald", "@x/simulator", "@y/swim"])("rejects %s, and lists the valid names", (name) => {
  const script = join(import.meta.dirname, "../../release/pack.mjs");
  const directory = join(tmpdir(), `serf-pack-rejected-${process.pid}`);

  const { status, stderr } = spawnSync(process.execPath, [script, directory, "swim", name], {
    encoding: "utf8",
  });

  expect(stderr).toMatch(new RegExp(`^Cannot pack "${name}": .* swim, vivaldi`));
  expect(status).toBe(1);
  expect(existsSync(directory)).toBe(false);
});
