import { execFileSync } from "node:child_process";
import { mkdtempDisposableSync, readdirSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it } from "vitest";

const PROGRAM = `
  import { startNode } from "@x/gateway/node";
  import { startSerf } from "@x/serf/node";
  const path = process.argv[1];
  const bind = "127.0.0.1:0";
  const report = (start) => start.then((it) => it.close().then(() => "started"), (error) => error.message).then(console.log);
  for (const options of [{}, { snapshotPath: path }, { keyringPath: path }])
    await report(startSerf({ bind, ...options }));
  for (const options of [{}, { snapshotPath: path }, { keyringFile: path }, { tagsFile: path }])
    await report(startNode({ config: { bind, disableRpc: true, ...options } }));`;

it("rejects each state file under node --permission, before it creates a file", () => {
  using directory = mkdtempDisposableSync(join(tmpdir(), "serf-permission-"));
  const flags = ["--permission", "--allow-net", "--allow-fs-read=*", "--allow-fs-write=*"];
  const args = [...flags, "--input-type=module", "--eval", PROGRAM, join(directory.path, "state")];
  const rejected = (option: string): unknown =>
    expect.stringMatching(`${option} ".*state" cannot be written durably`);

  const output = execFileSync(process.execPath, args, {
    cwd: import.meta.dirname,
    stdio: "pipe",
    encoding: "utf8",
  });

  expect(output.trim().split("\n")).toEqual([
    "started",
    ...["snapshotPath", "keyringPath"].map(rejected),
    "started",
    ...["snapshotPath", "keyringFile", "tagsFile"].map(rejected),
  ]);
  expect(readdirSync(directory.path)).toEqual([]);
});
