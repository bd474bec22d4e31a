import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { findDescendants, liveSessions } from "../../src/shell/process-tree.ts";

/** The PID of the command. The others are given as offsets from it. */
const COMMAND = process.pid + 1_000;
const OFFSETS = [-20, -10, 10, 20];
const LAST_PID = "sys/kernel/ns_last_pid";

/** Creates a `/proc` with this process and the given files. */
function fakeProc(files: Readonly<Record<string, string>>): string {
  const proc = mkdtempSync(join(tmpdir(), "serf-proc-"));
  onTestFinished(() => rmSync(proc, { recursive: true }));
  const write = (path: string, text: string): void => {
    mkdirSync(dirname(join(proc, path)), { recursive: true });
    writeFileSync(join(proc, path), `${text}\n`);
  };
  write(`${process.pid}/stat`, `${process.pid} (serf) S 1 1 1`);
  symlinkSync(String(process.pid), join(proc, "self"));
  for (const [path, text] of Object.entries(files)) write(path, text);
  return proc;
}

/**
 * Searches a fake `/proc` in which every process is in the command's session, so that the result
 * shows which processes were read.
 */
function found(files: Readonly<Record<string, string>>): number[] {
  const stats = OFFSETS.map((offset) => COMMAND + offset).map(
    (pid) => [`${pid}/stat`, `${pid} (sleep) S 1 ${pid} ${COMMAND}`] as const,
  );
  const proc = fakeProc({ ...Object.fromEntries(stats), ...files });
  return findDescendants(COMMAND, { hasEnded: true }, proc)
    .map((group) => -group - COMMAND)
    .toSorted((left, right) => left - right);
}

describe.skipIf(process.platform === "win32")("the search for leftover processes", () => {
  it.each([
    [0, []],
    [10, [10]],
    [-20, [-20, 10, 20]],
  ])("skips older processes if the last PID is %i from the command's", (last, expected) => {
    expect(found({ [LAST_PID]: String(COMMAND + last) })).toEqual(expected);
  });

  it.each([
    ["hidden", {}],
    ["empty", { [LAST_PID]: "" }],
    ["0 in loadavg, as in gVisor", { loadavg: "0.00 0.00 0.00 0/0 0" }],
    ["the host's in loadavg, as in lxcfs", { loadavg: `0.00 0.00 0.00 1/9 ${COMMAND + 1}` }],
  ])("finds them all if the last PID is %s", (_, files) => {
    expect(found(files)).toEqual(OFFSETS);
  });
});

/** The `stat` file of a session leader. */
function leader(pid: number, state: string, threadCount: number): Record<string, string> {
  const middle = "0 -1 4227084 2925 6568 2 0 3 2 4 2 20 0";
  return { [`${pid}/stat`]: `${pid} (check) ${state} 1 ${pid} ${pid} ${middle} ${threadCount} 0` };
}

it.skipIf(process.platform === "win32")(
  "counts a process as live until its last thread exits",
  () => {
    expect(liveSessions([COMMAND], fakeProc(leader(COMMAND, "Z", 2)))).toEqual([COMMAND]);
  },
);

it.skipIf(process.platform === "win32")("counts hidden processes as live, but not zombies", () => {
  const [running, zombie, hidden, gone] = [COMMAND, COMMAND + 1, COMMAND + 2, COMMAND + 3];
  const proc = fakeProc({ ...leader(running, "D", 1), ...leader(zombie, "Z", 1) });
  const kill = vi.spyOn(process, "kill").mockImplementation((target) => {
    throw Object.assign(new Error("kill"), { code: target === -gone ? "ESRCH" : "EPERM" });
  });
  onTestFinished(() => kill.mockRestore());

  expect(liveSessions([running, zombie, hidden, gone], proc)).toEqual([running, hidden]);
});
