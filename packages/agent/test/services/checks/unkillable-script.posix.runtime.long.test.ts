import { ChildProcess } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { readDeclarations } from "@x/services/internal";
import { until } from "@x/test-support";
import { expect, it, onTestFinished, vi } from "vitest";
import { RunningCheck } from "../../../src/services/checks/running-check.ts";

it("backs off while a check's script survives its kills, and then recovers beside the survivors", async () => {
  const directory = mkdtempSync(join(tmpdir(), "unkillable-"));
  const [outage, pids] = [join(directory, "outage"), join(directory, "pids")];
  writeFileSync(outage, "");
  const script = `[ -e '${outage}' ] || exit 0; echo $$ >> '${pids}'; exec sleep 120`;
  const entry = { name: "db", check: { script, interval: "1s", timeout: "1s" } };
  const definition = readDeclarations([entry]).instances[0]?.checks[0];
  if (definition?.kind !== "script") throw new Error("no script check");
  const survivors = (): number[] => readFileSync(pids, "utf8").trim().split("\n").map(Number);
  // As on a stalled disk, signals are accepted but have no effect.
  vi.spyOn(process, "kill").mockReturnValue(true);
  vi.spyOn(ChildProcess.prototype, "kill").mockReturnValue(true);
  const check = new RunningCheck(definition, {
    onResult: () => false,
    scriptContext: () => ({ environment: {}, secrets: [] }),
  });
  onTestFinished(() => {
    vi.restoreAllMocks();
    check.close();
    for (const pid of survivors()) process.kill(pid, "SIGKILL");
    rmSync(directory, { recursive: true });
  });
  const isWaiting = (): boolean => /cannot be killed/.test(check.lastResult?.output ?? "");

  await until("the check waits", isWaiting);

  expect(survivors()).toHaveLength(3);
  expect(check.lastResult).toEqual({
    state: "critical",
    output: expect.stringContaining(survivors().join(", ")),
  });
  rmSync(outage);
  await until("the check passes", () => check.lastResult?.state === "passing");
  // The survivors of the first outage do not count towards the second one.
  writeFileSync(outage, "");
  await until("the check waits again", isWaiting);
  expect(check.lastResult?.output).toContain(`IDs ${survivors().slice(-3).join(", ")})`);
});
