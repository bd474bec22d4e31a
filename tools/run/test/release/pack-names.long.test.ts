import { mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { manifestIn, packInto } from "../../release/pack.mjs";
import { manifestOf } from "../../bundle/workspace.mjs";
import { writeTarball } from "../support/write-tarball.ts";

const version = String(manifestOf("packages/swim")["version"]);
const tarball = (name: string): string => `x-${name}-${version}.tgz`;

function emptyDirectory(): string {
  const directory = mkdtempSync(join(tmpdir(), "serf-pack-test-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  return directory;
}

it("packs only the named packages and their dependencies", async () => {
  const directory = emptyDirectory();

  await packInto(directory, { names: ["swim", "@x/vivaldi"] });

  expect(readdirSync(directory).sort()).toEqual(
    ["gossip-broadcast", "swim", "vivaldi"].map(tarball),
  );
});

it("also repacks our packages that are already in the directory, and keeps other files", async () => {
  const directory = emptyDirectory();
  writeFileSync(join(directory, "notes.txt"), "keep me");
  writeTarball(directory, "x-serf-plugin-1.0.0.tgz", "@x/serf-plugin", "1.0.0");
  writeTarball(directory, "x-serf-0.0.1-backup.tgz", "@x/serf", "0.0.1");
  const others = readdirSync(directory);
  writeTarball(directory, "x-swim-0.0.1.tgz", "@x/swim", "0.0.1");
  // An earlier commit can have the same version number.
  writeTarball(directory, tarball("services"), "@x/services", version);

  await packInto(directory, { names: ["vivaldi"] });

  const ours = ["gossip-broadcast", "services", "swim", "vivaldi"].map(tarball);
  expect(readdirSync(directory).sort()).toEqual([...others, ...ours].sort());
  expect(manifestIn(join(directory, tarball("services")))).toHaveProperty("exports");
});
