import { describe, expect, it, vi } from "vitest";
import { restoreRawArgs } from "../../src/flags/raw-argv.ts";

const commandLine = (...words: readonly string[]): Uint8Array =>
  Buffer.from(words.map((word) => `${word}\0`).join(""), "latin1");

describe("restoreRawArgs", () => {
  it("restores the bytes that Node replaced with U+FFFD", () => {
    const original = commandLine("node", "serf.js", "event", "x", "caf\xe9", "");

    expect(restoreRawArgs(["event", "x", "caf\ufffd", ""], () => original)).toEqual([
      "event",
      "x",
      "caf\udce9",
      "",
    ]);
  });

  it("reads the original command line only if Node has replaced a byte", () => {
    const words = ["event", "x", "café"];
    const read = vi.fn<() => Uint8Array>(() => new Uint8Array(0));

    expect(restoreRawArgs(words, read)).toBe(words);
    expect(read).not.toHaveBeenCalled();
  });

  it("keeps Node's arguments if the raw command line is unavailable or does not match", () => {
    const words = ["event", "caf\ufffd"];

    expect(restoreRawArgs(words, () => commandLine("serf"))).toBe(words);
    expect(restoreRawArgs(words, () => commandLine("serf", "event", "th\xe9"))).toBe(words);
    expect(
      restoreRawArgs(words, () => {
        throw new Error("ENOENT");
      }),
    ).toBe(words);
  });
});
