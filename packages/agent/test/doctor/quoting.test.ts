import { execFileSync } from "node:child_process";
import { describe, expect, it } from "vitest";
import { shellWord, quoteIfNeeded } from "../../src/doctor/facts/quoting.ts";
import { agentCommand, forceLeave } from "../../src/doctor/rules/remedies.ts";

const NAMES = [
  "web-1",
  "",
  "a b",
  "it's",
  "$(echo x)`echo y`;z #",
  "a\nb\r\u001b[2J",
  "wéb\u202e\u2028",
  "~*\\",
];

describe("text from other members", () => {
  it("reaches a command unchanged, as one word on one line", () => {
    const line = `printf '%s\\0' ${NAMES.map(shellWord).join(" ")}`;

    expect(line).not.toMatch(/[\p{Cc}\p{Cf}\p{Zl}]/u);
    expect(execFileSync("bash", ["-c", line], { encoding: "utf8" }).split("\0")).toEqual([
      ...NAMES,
      "",
    ]);
  });

  it("reaches force-leave unchanged, name by name", () => {
    const names = [...NAMES, "-prune"];
    const line = `serf() { printf '%s\\0' "$*"; }; ${forceLeave(agentCommand(), names)}`;

    expect(execFileSync("bash", ["-c", line], { encoding: "utf8" })).toBe(
      names.map((name) => `force-leave -- ${name}\0`).join(""),
    );
  });

  it("is never read as a flag", () => {
    expect(agentCommand()("force-leave", [], "-rpc-addr=127.0.0.1:1")).toBe(
      "serf force-leave -- -rpc-addr=127.0.0.1:1",
    );
  });

  it("stands in a sentence without control characters, and is cut if it is long", () => {
    expect(NAMES.map(quoteIfNeeded).join()).not.toMatch(/[\p{Cc}\p{Cf}\p{Zl}]/u);
    expect(quoteIfNeeded("[fd00::1]:7946")).toBe("[fd00::1]:7946");
    expect(quoteIfNeeded("x".repeat(5_000)).length).toBeLessThan(300);
  });
});
