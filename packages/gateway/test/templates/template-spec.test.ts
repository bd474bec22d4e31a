import { describe, expect, it } from "vitest";
import { parseSpecOn } from "../../src/templates/template-spec.ts";

describe("the value of -template", () => {
  it.each([
    ["linux", "t:/etc/out:curl http://a:1", ["t", "/etc/out", "curl http://a:1"]],
    ["linux", "in:o:/bin/reload", ["in", "o", "/bin/reload"]],
    ["linux", "C:\\in:D:\\out", ["C:\\in", "D:\\out", ""]],
    [
      "win32",
      "C:\\a b\\in:d:/out:C:\\nginx.exe -s reload",
      ["C:\\a b\\in", "d:/out", "C:\\nginx.exe -s reload"],
    ],
    ["win32", "in:\\\\?\\C:\\out", ["in", "\\\\?\\C:\\out", ""]],
    ["win32", "a:b", ["a", "b", ""]],
  ] as const)("on %s is split: %s", (platform, text, [source, target, command]) => {
    expect(parseSpecOn(platform, text)).toEqual({ source, target, command });
  });

  it("needs an OUT after a path with a drive", () => {
    expect(() => parseSpecOn("win32", "C:\\in")).toThrow("expected IN:OUT");
  });
});
