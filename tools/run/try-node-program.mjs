/**
 * Packs the built libraries, adds them to an empty project with pnpm, and runs the programs of
 * docs/library.md there. It fails if one of them does. `npm run test:install` tries more ways.
 */
import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { addPrograms, programChecks, runUsersTest } from "./node-program.mjs";
import { packInto, withOurs } from "./pack.mjs";
import { root } from "./prepare.mjs";

const { packageManager } = JSON.parse(readFileSync(join(root, "package.json"), "utf8"));
const folder = mkdtempSync(join(tmpdir(), "serf-node-program-"));
try {
  const project = join(folder, "project");
  mkdirSync(project);
  writeFileSync(join(project, "package.json"), '{ "type": "module" }');
  const files = withOurs("@x/shards", packInto(join(folder, "packages")));
  execFileSync("npx", ["--yes", packageManager, "add", ...files], {
    cwd: project,
    stdio: ["ignore", 2, 2],
  });
  addPrograms(project);
  const checks = {
    ...programChecks(project),
    "death.test.mjs passes": () => runUsersTest(project),
  };
  for (const [claim, check] of Object.entries(checks)) {
    await check();
    console.log(`ok: ${claim}`);
  }
} finally {
  rmSync(folder, { recursive: true, force: true });
}
