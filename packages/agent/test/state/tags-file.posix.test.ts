import { chmodSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { StateFileWriter } from "../../src/state/state-file-writer.ts";
import { readTagsFile, formatTagsFile } from "../../src/state/tags-file.ts";

let path = "";
let directory = "";
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "tags-"));
  path = join(directory, "tags.json");
});
afterEach(() => {
  rmSync(directory, { recursive: true, force: true });
});

async function writeTagsFile(to: string, tags: Record<string, string>): Promise<void> {
  await new StateFileWriter({
    empty: "{}",
    path: to,
    written: undefined,
    content: () => formatTagsFile(tags),
    onError() {},
  }).close();
}

describe("tags file (agent specification §8)", () => {
  it("uses HashiCorp Serf's format", async () => {
    await writeTagsFile(path, { y: 'a"b<c>', x: "1" });

    expect(readFileSync(path, "utf8")).toBe('{\n  "x": "1",\n  "y": "a\\"b\\u003cc\\u003e"\n}');
  });

  it("round-trips, and a new file is private", async () => {
    const tags = { role: "web", "n\n": "日本 & <>" };

    await writeTagsFile(path, tags);

    expect(await readTagsFile(path)).toEqual(tags);
    expect(statSync(path).mode & 0o777).toBe(0o600);
  });

  it("keeps the mode of an existing file", async () => {
    writeFileSync(path, "{}");
    chmodSync(path, 0o644);

    await writeTagsFile(path, { a: "b" });

    expect(statSync(path).mode & 0o777).toBe(0o644);
  });

  it("returns undefined for a missing file", async () => {
    expect(await readTagsFile(path)).toBeUndefined();
  });

  it.each([
    ["[]", "Failed to decode tags file: expected an object with string values"],
    ['{"a": 1}', "Failed to decode tags file: tag 'a' must be a string"],
    ["{", "Failed to decode tags file: unexpected end of JSON input"],
    [
      '{"a":"1"} {"b":"2"}',
      "Failed to decode tags file: invalid character '{' after top-level value (line 1, column 11)",
    ],
  ])("rejects %s", async (content, message) => {
    writeFileSync(path, content);

    await expect(readTagsFile(path)).rejects.toThrow(message);
  });

  it("treats null as an empty value, as HashiCorp Serf does", async () => {
    writeFileSync(path, '{"a": null, "b": "2"}');

    expect(await readTagsFile(path)).toEqual({ a: "", b: "2" });
  });

  it("reads PowerShell's UTF-16, and reports the line number of invalid UTF-8", async () => {
    writeFileSync(path, Buffer.from('\ufeff{"a": "ü"}\r\n', "utf16le"));
    expect(await readTagsFile(path)).toEqual({ a: "ü" });

    writeFileSync(path, Buffer.from('{\n  "a": "caf\xe9"}', "latin1"));
    await expect(readTagsFile(path)).rejects.toThrow(`${path}: line 2 is not UTF-8 text`);
  });
});
