import { mkdir, mkdtemp, rm, stat, utimes, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { beforeEach, describe, expect, it } from "vitest";
import { keyringFileText, keyringSaver, readKeyringFile } from "../../src/node/keyring-file.ts";

const keys = [new Uint8Array(32).fill(1), new Uint8Array(32).fill(2)];
let path = "";

beforeEach(async () => {
  const directory = await mkdtemp(join(tmpdir(), "keyring-saver-"));
  path = join(directory, "keyring");
  return () => rm(directory, { recursive: true });
});

async function writes(action: () => Promise<void>): Promise<boolean> {
  const longAgo = new Date("2020-01-01T00:00:00Z");
  await utimes(path, longAgo, longAgo);
  await action();
  return (await stat(path)).mtimeMs !== longAgo.getTime();
}

describe("keyringSaver", () => {
  it("skips only the write that it has just made", async () => {
    const save = keyringSaver(path);
    await save(keys);

    expect(await writes(() => save(keys))).toBe(false);
    expect(await writes(() => save(keys.toReversed()))).toBe(true);
    expect(await writes(() => save(keys))).toBe(true);
  });

  it("rewrites the same text from another program, which may not have synced it", async () => {
    await writeFile(path, keyringFileText(keys));

    expect(await writes(() => keyringSaver(path)(keys))).toBe(true);
  });

  it("trusts no earlier write after a write has failed", async () => {
    const save = keyringSaver(path);
    await save(keys);
    await rm(path);
    await mkdir(path);
    await expect(save(keys)).rejects.toThrow("keyring");
    await rm(path, { recursive: true });
    await writeFile(path, keyringFileText(keys));

    expect(await writes(() => save(keys))).toBe(true);
  });

  it.each([
    ["overwritten", () => writeFile(path, keyringFileText(keys.slice(1)))],
    ["deleted", () => rm(path)],
  ])("repairs a file that was %s", async (_, change) => {
    const save = keyringSaver(path);
    await save(keys);
    await change();

    await save(keys);

    expect(await readKeyringFile(path)).toEqual(keys);
  });
});
