/**
 * Packs the libraries, installs them into an empty project with pnpm, and runs the examples from
 * docs/guides/libraries.md and examples/node-services. `npm run test:install` covers other
 * installers. The argument is the checkout from which to take the examples.
 */
import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import {
  addPrograms,
  integrationChecks,
  programChecks,
  runUsersTest,
  runUsersTestInJest,
} from "./node-program.mjs";
import { tryServices } from "./node-services.mjs";
import { packInto, withOurs } from "../../../run/release/pack.mjs";
import { root } from "../../../run/prepare.mjs";

const JEST = "jest@30.5.2";
const HTTP_CLIENTS = ["undici@8.14.1", "ky@2.3.0", "axios@1.23.0", "openapi-fetch@0.17.0"];

const [checkout = root] = process.argv.slice(2);
const { packageManager } = JSON.parse(readFileSync(join(root, "package.json"), "utf8"));
const directory = mkdtempSync(join(tmpdir(), "serf-node-program-"));
try {
  const project = join(directory, "project");
  mkdirSync(project);
  writeFileSync(join(project, "package.json"), '{ "type": "module" }');
  const packages = await packInto(join(directory, "packages"));
  const files = new Set(["@x/shards", "@x/agent"].flatMap((name) => withOurs(name, packages)));
  execFileSync(
    "npx",
    ["--yes", packageManager, "add", "--ignore-scripts", JEST, ...HTTP_CLIENTS, ...files],
    {
      cwd: project,
      stdio: ["ignore", 2, 2],
    },
  );
  addPrograms(project, checkout);
  const checks = {
    ...programChecks(project),
    ...integrationChecks(project),
    "death.test.mjs passes": () => runUsersTest(project),
    "death.test.mjs passes under Jest": () => runUsersTestInJest(project),
  };
  for (const [title, check] of Object.entries(checks)) {
    await check();
    console.log(`ok: ${title}`);
  }
  for (const line of await tryServices(project, checkout)) console.log(`ok: ${line}`);
} finally {
  rmSync(directory, { recursive: true, force: true });
}
