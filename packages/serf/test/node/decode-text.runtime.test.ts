import { describe, expect, it } from "vitest";
import { decodePem, decodeText } from "../../src/node/decode-text.ts";

const text = '["größe", "👍"]\r\nnext\n';
const utf16 = (string: string): Buffer => Buffer.from(string, "utf16le");
const latin1 = (string: string): Buffer => Buffer.from(string, "latin1");

describe("decodeText", () => {
  it.each([
    ["UTF-8", Buffer.from(text)],
    ["UTF-8 with a BOM", Buffer.from(`\uFEFF${text}`)],
    ["UTF-16 with a BOM, as PowerShell writes it", utf16(`\uFEFF${text}`)],
    ["big-endian UTF-16 with a BOM", utf16(`\uFEFF${text}`).swap16()],
    ["UTF-16 at an odd offset", Buffer.concat([latin1("x"), utf16(`\uFEFF${text}`)]).subarray(1)],
  ])("reads %s", (_, bytes) => {
    expect(decodeText(bytes)).toBe(text);
  });

  it.each(["", "a", "\n", "{}\0\0\0", "a replacement \uFFFD in the text"])("keeps %j", (plain) => {
    expect(decodeText(Buffer.from(plain))).toBe(plain);
  });

  it.each([
    ["Windows-1252", latin1("one\ntwo caf\xe9\nthree\n"), 2],
    ["an invalid last byte", latin1("one\ntwo\nthree \xff"), 3],
    ["two invalid lines", latin1("one\n\xe9\n\xe9\n"), 2],
    ["UTF-16 without a BOM", utf16("one\n"), 1],
    ["big-endian UTF-16 without a BOM", utf16("one\n").swap16(), 1],
    ["UTF-32", Buffer.from([0xff, 0xfe, 0, 0, 0x61, 0, 0, 0]), 1],
    ["a lone surrogate in UTF-16", utf16("\uFEFFa\nb\uD800c\n"), 2],
  ])("rejects %s, and names the first such line", (_, bytes, line) => {
    expect(() => decodeText(bytes)).toThrow(
      `line ${line} is not UTF-8 text: save the file as UTF-8`,
    );
  });

  it("accepts any encoding in comments, and only there", () => {
    expect(decodeText(latin1("a # Z\xfcrich\nb\n"), /#.*/g)).toBe("a \nb\n");
    expect(() => decodeText(latin1("a # b\nZ\xfcrich\n"), /#.*/g)).toThrow("line 2");
  });
});

it("decodePem honours a byte-order mark, and accepts any text around the blocks", () => {
  const block = "-----BEGIN CERTIFICATE-----\n";

  expect(decodePem(utf16(`\uFEFF${block}`))).toBe(block);
  expect(decodePem(latin1(`friendlyName: Z\xfcrich\n${block}`))).toContain(block);
});
