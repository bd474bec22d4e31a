import { mkdtempSync, rmSync, truncateSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { readSmallFile } from "../../src/node/read-small-file.ts";

const directory = mkdtempSync(join(tmpdir(), "read-small-file-"));
afterAll(() => rmSync(directory, { recursive: true }));

describe("readSmallFile", () => {
  const path = join(directory, "file");

  it("reads a multi-chunk file", () => {
    const text = "tägs\n".repeat(30_000);
    writeFileSync(path, text);
    expect(readSmallFile(path).toString()).toBe(text);
  });

  it("limits the file size to 16 MiB", () => {
    writeFileSync(path, "");
    truncateSync(path, 16 * 2 ** 20);
    expect(readSmallFile(path)).toHaveLength(16 * 2 ** 20);

    truncateSync(path, 16 * 2 ** 20 + 1);
    expect(() => readSmallFile(path)).toThrow("the file exceeds the limit of 16 MiB");
  });

  it.skipIf(process.platform === "win32")("stops reading an endless file at the limit", () => {
    expect(() => readSmallFile("/dev/zero")).toThrow("16 MiB");
  });
});
