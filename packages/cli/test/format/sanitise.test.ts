import { describe, expect, it } from "vitest";
import { sanitiseText } from "../../src/format/sanitise.ts";

describe("sanitiseText", () => {
  it("escapes control characters from other members on a terminal", () => {
    const text = "a\u001b[2Jb\r\tc\nd\u009b31m";

    expect(sanitiseText({ isInteractive: true }, text)).toBe("a\\x1b[2Jb\\x0d\tc\nd\\x9b31m");
  });

  it("changes nothing if the output is not a terminal", () => {
    expect(sanitiseText({ isInteractive: false }, "\u001b[2J")).toBe("\u001b[2J");
  });
});
