import { describe, expect, it } from "vitest";
import { readLogLine } from "../../../src/source/http/log-parser.ts";
import { SuspicionDeduplicator } from "../../../src/source/http/suspicion-deduplicator.ts";

const at = (second: number): string => `2026/12/18 15:32:${String(second).padStart(2, "0")}`;

describe("readLogLine", () => {
  it.each([
    ["[INFO] serf: EventMemberJoin: re f2 127.0.0.1", "member-join", ["re f2"]],
    ["[INFO] serf: EventMemberFailed: b fe80::1", "member-failed", ["b"]],
    ["[INFO] serf: EventMemberLeave (forced): b 127.0.0.1", "member-leave", ["b"]],
    ["[INFO] serf: EventMemberUpdate: re f2", "member-update", ["re f2"]],
    ["[INFO] serf: EventMemberReap: re f2", "member-reap", ["re f2"]],
    [
      "[INFO] memberlist: Suspect re f2 has failed, no acks received",
      "member-suspected",
      ["re f2"],
    ],
  ])("parses %j", (text, kind, names) => {
    expect(readLogLine(`${at(9)} ${text}`)).toEqual({
      kind,
      names,
      atMs: new Date(2026, 11, 18, 15, 32, 9).getTime(),
    });
  });

  it("parses a user event and prefers the supplied timestamp", () => {
    const line = `${at(7)} [INFO] agent: Received event: user-event: deploy: now`;

    expect(readLogLine(line, 5)).toEqual({
      kind: "user",
      atMs: 5,
      name: "deploy: now",
      payload: "",
    });
  });

  it.each(["", "==> Log data", `${at(1)} [INFO] agent.ipc: Accepted client: 127.0.0.1:1`])(
    "ignores %j",
    (line) => {
      expect(readLogLine(line)).toBeUndefined();
    },
  );
});

describe("SuspicionDeduplicator", () => {
  it("reports each suspicion once and ignores suspicions of failed members", () => {
    const deduplicator = new SuspicionDeduplicator();
    const suspect = { kind: "member-suspected", names: ["b"] } as const;

    expect(deduplicator.isNew({ ...suspect, atMs: 1_000 })).toBe(true);
    expect(deduplicator.isNew({ ...suspect, atMs: 3_000 })).toBe(false);
    expect(deduplicator.isNew({ kind: "member-failed", atMs: 4_000, names: ["b"] })).toBe(true);
    expect(deduplicator.isNew({ ...suspect, atMs: 90_000 })).toBe(false);
    expect(deduplicator.isNew({ kind: "member-join", atMs: 91_000, names: ["b"] })).toBe(true);
    expect(deduplicator.isNew({ ...suspect, atMs: 92_000 })).toBe(true);
    deduplicator.isNew({ kind: "member-reap", atMs: 93_000, names: ["b"] });
    expect(deduplicator.isNew({ ...suspect, atMs: 94_000 })).toBe(true);
  });
});
