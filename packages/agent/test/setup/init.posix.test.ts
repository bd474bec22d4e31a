import { chownSync, mkdtempSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { freePort, isPrivilegedRoot } from "@x/test-support";
import { describe, expect, it, onTestFinished } from "vitest";
import { initMachine } from "../../src/setup/init.ts";
import { setupPaths } from "../../src/setup/setup-paths.ts";

describe.runIf(isPrivilegedRoot())("initMachine, for an agent that runs as root", () => {
  it.each([
    ["only the services token in the system's directories", true, ["services-token"]],
    ["nothing in another directory", false, []],
  ])("lets the directory's group read %s", async (_, isSystem, shared) => {
    const directory = mkdtempSync(join(tmpdir(), "init-"));
    onTestFinished(() => rmSync(directory, { recursive: true }));
    chownSync(directory, 0, 998);
    const target = { kind: "new", seeds: [`127.0.0.1:${await freePort()}`] } as const;

    const { created } = await initMachine({ ...setupPaths(directory), isSystem }, target);

    const readable = created.filter((path) => (statSync(path).mode & 0o077) !== 0);
    expect(created).toHaveLength(5);
    expect(readable.map((path) => basename(path))).toEqual(shared);
    for (const path of readable) expect(statSync(path)).toMatchObject({ gid: 998, mode: 0o100640 });
  });
});
