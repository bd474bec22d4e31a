import { mkdtemp, readFile, rm, stat, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { beforeEach, expect, it } from "vitest";
import { CatalogueFile, readCatalogueFile } from "../../../src/services/reader/catalogue-file.ts";
import { toRpcMember } from "../../../src/services/reader/local-catalogue.ts";
import { member as plainMember } from "../../support/members.ts";

const member = toRpcMember(
  plainMember({
    name: "ip-10-0-1-185.eu-west-1.compute.internal",
    tags: { "service.web": "80", note: 'a "line"\nbreak' },
  }),
);

let path: string;
let lines: string[];
const log = (level: string, text: string): void => void lines.push(`${level} ${text}`);
const own = { nodeName: "lb-1", log };
beforeEach(async () => {
  const directory = await mkdtemp(join(tmpdir(), "catalogue-"));
  [path, lines] = [join(directory, "snapshot.catalogue"), []];
  const members = [{ member }, { member: { ...member, name: "gone", status: "left" } }];
  await new CatalogueFile(path, {
    parts: () => [{ members, documents: [] }],
    hasFullList: () => true,
    ...own,
  }).close();
  return () => rm(directory, { recursive: true });
});

it("restores members as failed, except members that had left", async () => {
  const saved = await readCatalogueFile(path, own);

  expect(saved?.hasFullList).toBe(true);
  expect(saved?.parts.flatMap(({ members }) => members)).toMatchObject([
    { member: { ...member, status: "failed" }, isAbsent: true },
  ]);
  expect(lines).toEqual([]);
});

it.skipIf(process.platform === "win32")("is accessible only to its owner", async () => {
  expect((await stat(path)).mode & 0o077).toBe(0);
});

it.each([
  ["cut short", (text: string) => text.slice(0, -5), "corrupt"],
  ["changed", (text: string) => text.replace("7946", "7947"), "corrupt"],
  ["empty", () => "", "corrupt"],
  ["of a later version", (text: string) => text.replace('"version":1', '"version":2'), "version 1"],
])("ignores a file that is %s, and logs a warning", async (_, change, reason) => {
  await writeFile(path, change(await readFile(path, "utf8")));

  expect(await readCatalogueFile(path, own)).toBeUndefined();
  expect(lines).toEqual([expect.stringMatching(`^WARN .*snapshot.catalogue.*${reason}`)]);
});

it.each([
  ["a final line break", (text: string) => `${text}\n`],
  [
    "the line breaks and the mark of Windows",
    (text: string) => `\uFEFF${text.replaceAll("\n", "\r\n")}\r\n`,
  ],
])("accepts a file that was copied with %s", async (_, change) => {
  await writeFile(path, change(await readFile(path, "utf8")));

  expect((await readCatalogueFile(path, own))?.parts).toHaveLength(1);
});

it("a missing file is not an error", async () => {
  expect([await readCatalogueFile(`${path}.none`, own), lines]).toEqual([undefined, []]);
});
