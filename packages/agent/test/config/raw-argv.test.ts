import { describe, expect, it } from "vitest";
import { exactWords } from "../../src/config/raw-argv.ts";

const commandLine = (...words: readonly string[]): Uint8Array =>
  Buffer.from(words.map((word) => `${word}\0`).join(""), "latin1");

describe("exactWords", () => {
  it("restores the bytes that Node replaced with U+FFFD", () => {
    const original = commandLine("node", "serf.js", "event", "x", "caf\xe9", "");

    expect(exactWords(["event", "x", "caf\ufffd", ""], () => original)).toEqual([
      "event",
      "x",
      "caf\udce9",
      "",
    ]);
  });

  it("reads the original command line only if Node has replaced a byte", () => {
    const words = ["event", "x", "café"];
    const failIfCalled = (): never => {
      throw new Error("asked");
    };

    expect(exactWords(words, failIfCalled)).toBe(words);
  });

  it("keeps Node's arguments if the raw command line is unavailable or does not match", () => {
    const words = ["event", "caf\ufffd"];

    expect(exactWords(words, () => commandLine("serf"))).toBe(words);
    expect(exactWords(words, () => commandLine("serf", "event", "th\xe9"))).toBe(words);
    expect(
      exactWords(words, () => {
        throw new Error("ENOENT");
      }),
    ).toBe(words);
  });
});
