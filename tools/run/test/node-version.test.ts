import { spawnSync } from "node:child_process";
import { expect, it } from "vitest";

const PREPARE = new URL("../prepare.mjs", import.meta.url).href;

it.each([
  ["20.18.3", 1, /^Node 20.18.3 is too old. Install /],
  ["20.19.0", 0, /^$/],
  ["21.7.3", 0, /^Warning: .* Node 21.7.3.* Install /],
  ["22.11.0", 0, /^Warning: .* Node 22.11.0.* Install /],
  ["22.12.0", 0, /^$/],
  ["24.0.0", 0, /^$/],
])("the version check on Node %s exits with %i and prints %s", (version, exitCode, message) => {
  const script = `import("${PREPARE}").then((module) => module.checkNodeVersion("${version}"))`;

  const { status, stderr } = spawnSync(process.execPath, ["-e", script], { encoding: "utf8" });

  expect(stderr).toMatch(message);
  expect(status).toBe(exitCode);
});
