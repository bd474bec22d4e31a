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
  ] as const)(
    "is split into source, target and command on %s: %s",
    (platform, text, [source, target, command]) => {
      expect(parseSpecOn(platform, text)).toEqual({ source, target, command });
    },
  );

  it.each([
    ["in::curl -u SECRET", "in…"],
    [":out:SECRET", "…"],
    ["in out curl -u SECRET", "in…"],
    ["in", "in"],
  ])("is quoted without its command in the error about %j", (text, shown) => {
    expect(() => parseSpecOn("linux", text)).toThrow(
      new RangeError(`invalid template "${shown}": expected IN:OUT or IN:OUT:COMMAND`),
    );
  });

  it("requires an output path after an input path with a drive letter", () => {
    expect(() => parseSpecOn("win32", "C:\\in")).toThrow("expected IN:OUT");
  });
});
