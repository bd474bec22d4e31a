import { mkdtempSync, rmSync, truncateSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { readSmallFile, readSmallFileAsync } from "../../src/node/read-small-file.ts";

const directory = mkdtempSync(join(tmpdir(), "read-small-file-"));
afterAll(() => rmSync(directory, { recursive: true }));

describe.each(Object.entries({ readSmallFile, readSmallFileAsync }))("%s", (_, reader) => {
  const path = join(directory, "file");
  const read = async (file: string): Promise<Buffer> => reader(file);

  it("reads a multi-chunk file", async () => {
    const text = "tägs\n".repeat(30_000);
    writeFileSync(path, text);
    expect((await read(path)).toString()).toBe(text);
  });

  it("limits the file size to 16 MiB", async () => {
    writeFileSync(path, "");
    truncateSync(path, 16 * 2 ** 20);
    expect(await read(path)).toHaveLength(16 * 2 ** 20);

    truncateSync(path, 16 * 2 ** 20 + 1);
    await expect(read(path)).rejects.toThrow("the file exceeds the limit of 16 MiB");
  });

  it.skipIf(process.platform === "win32")(
    "stops reading an endless file at the limit",
    async () => {
      await expect(read("/dev/zero")).rejects.toThrow("16 MiB");
    },
  );
});
