import { execFileSync } from "node:child_process";
import { programOnPath } from "@x/test-support";
import { describe, expect, it } from "vitest";
import { printableShellWord, quoteIfNeeded } from "../../../src/doctor/facts/quoting.ts";
import { agentCommand, forceLeave } from "../../../src/doctor/rules/remedies.ts";

/** Unprintable characters are quoted as `$'…'`, which not every `sh` supports. */
const hasBash = programOnPath("bash") !== undefined;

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

describe("an untrusted string", () => {
  it.runIf(hasBash)("passes through the shell unchanged, as one argument on one line", () => {
    const line = `printf '%s\\0' ${NAMES.map(printableShellWord).join(" ")}`;

    expect(line).not.toMatch(/[\p{Cc}\p{Cf}\p{Zl}]/u);
    expect(execFileSync("bash", ["-c", line], { encoding: "utf8" }).split("\0")).toEqual([
      ...NAMES,
      "",
    ]);
  });

  it.runIf(hasBash)("is passed unchanged to each force-leave in a loop", () => {
    const names = [...NAMES, "-prune"];
    const line = `serf() { printf '%s\\0' "$*"; }; ${forceLeave(agentCommand(), names)}`;

    expect(execFileSync("bash", ["-c", line], { encoding: "utf8" })).toBe(
      names.map((name) => `force-leave -prune -- ${name}\0`).join(""),
    );
  });

  it("is never read as a flag", () => {
    expect(agentCommand()("force-leave", [], "-rpc-addr=127.0.0.1:1")).toBe(
      "serf force-leave -- -rpc-addr=127.0.0.1:1",
    );
  });

  it("is escaped and truncated for use in a sentence", () => {
    expect(NAMES.map(quoteIfNeeded).join()).not.toMatch(/[\p{Cc}\p{Cf}\p{Zl}]/u);
    expect(quoteIfNeeded("[fd00::1]:7946")).toBe("[fd00::1]:7946");
    expect(quoteIfNeeded("x".repeat(5_000)).length).toBeLessThan(300);
  });
});
