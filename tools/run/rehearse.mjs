/**
 * `npm run release:rehearse`: makes a release of the last commit in a scratch clone, with the commands
 * of `release.yml`, and uses it like a new user. It publishes only to a registry that it starts on
 * 127.0.0.1, and changes nothing in this checkout.
 */
import assert from "node:assert/strict";
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { copyFileSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { freePort } from "@x/test-support";
import { installExtra, toolScript } from "./prepare.mjs";
import { manifestOf, npmCommand, root } from "./workspace.mjs";

const verdaccio = toolScript("verdaccio", "verdaccio", installExtra({ verdaccio: "6.2.9" }));
/** The tests that read versions, changesets or change logs. */
const tests = [
  "packages/cli/test/main.test.ts",
  "tools/releases",
  "tools/run/test/root-manifest",
  "tools/tidy/test/cited-sections",
];
/** The libraries to install, each with an example that has no types in it, and what that prints. */
const libraries = [
  ["@x/swim", "packages/swim/examples/three-members.ts", /still here: ann$/m],
  ["@x/serf", "packages/serf/examples/deploy-event.mjs", /^deploy v1\.2\.3$/m],
];

const folder = mkdtempSync(join(tmpdir(), "serf-rehearsal-"));
const clone = join(folder, "clone");
let registry;
try {
  step("Clone the last commit", root, ["git", ["clone", "--quiet", root, clone]]);
  step("Install", clone, node("tools/run/prepare.mjs", "--no-build"));
  step("Set the next version", clone, npm("run", "release:version"));
  const { version } = manifestOf("apps/cli", clone);
  step(`Pack ${version}`, clone, npm("run", "pack:packages"));
  step("Test what depends on the version", clone, npm("run", "unit", "--", ...tests), {
    ...process.env,
    // Without the long tests.
    CI: "",
  });

  const port = await freePort();
  registry = startRegistry(port);
  await registry.ready;
  const env = environmentFor(port);
  const publish = (...flags) => node("tools/run/publish.mjs", "dist/packages", ...flags);
  assert.throws(
    () => step("The workflow refuses to create packages", clone, publish(), env),
    /does not know @x\//,
  );
  step("Publish, as a maintainer does the first time", clone, publish("--first"), env);
  const again = step("Publish again, as the workflow does", clone, publish(), env);
  assert.doesNotMatch(again, /^\+ /m);

  for (const [name, example, output] of libraries) {
    const project = mkdtempSync(join(folder, "project-"));
    writeFileSync(join(project, "package.json"), "{}");
    step(`npm install ${name}`, project, npm("install", name, ...onlyOursFrom(port)));
    assert.equal(manifestOf(`node_modules/${name}`, project).version, version);
    copyFileSync(join(clone, example), join(project, "run.mjs"));
    assert.match(step(`Run ${example}`, project, node("run.mjs")), output);
  }
  const npx = npmCommand("npx", ["--yes", "@x/serf-cli", "version"]);
  assert.equal(step("npx @x/serf-cli version", folder, npx, env).split("\n")[0], version);
  console.log(`Version ${version} can be released.`);
} finally {
  await registry?.stop();
  rmSync(folder, { recursive: true, force: true });
}

function node(...words) {
  return [process.execPath, words];
}

function npm(...words) {
  return npmCommand("npm", words);
}

/** @returns the output of the command. @throws {Error} with all that it printed, if it fails. */
function step(title, cwd, [command, words], env = process.env) {
  console.log(`${title} ...`);
  try {
    return execFileSync(command, words, { cwd, env, encoding: "utf8", stdio: "pipe" });
  } catch (error) {
    throw new Error(`${title}: ${error.message}${error.stdout ?? ""}`);
  }
}

/** A registry that asks no other one, and lets everybody publish. */
function startRegistry(port) {
  const config = join(folder, "verdaccio.json");
  const packages = { "@x/*": { access: "$all", publish: "$all" } };
  const log = { type: "stdout", level: "warn" };
  writeFileSync(
    config,
    JSON.stringify({ storage: "storage", packages, log, web: { enable: false } }),
  );
  const words = [verdaccio, "--config", config, "--listen", `127.0.0.1:${port}`];
  const child = spawn(process.execPath, words, { stdio: ["ignore", "ignore", 2, "ipc"] });
  const exited = once(child, "exit");
  return {
    // It sends a message when it listens.
    ready: Promise.race([
      once(child, "message"),
      exited.then(([code]) => assert.fail(`verdaccio exited with code ${code}`)),
    ]),
    stop() {
      child.kill("SIGKILL");
      return exited;
    },
  };
}

/** Flags for npm: our packages come from the local registry, and what they need from the user's. */
function onlyOursFrom(port) {
  return [
    `--@x:registry=http://127.0.0.1:${port}/`,
    `--cache=${join(folder, "cache")}`,
    "--no-audit",
  ];
}

/**
 * An environment in which npm knows only the local registry. It has none of the user's settings, since
 * these may send the scope elsewhere, and none of the user's tokens.
 */
function environmentFor(port) {
  const settings = {
    registry: `http://127.0.0.1:${port}/`,
    "@x:registry": `http://127.0.0.1:${port}/`,
    // npm publishes nothing without a token.
    [`//127.0.0.1:${port}/:_authToken`]: "rehearsal",
    noproxy: "127.0.0.1",
    cache: join(folder, "cache"),
    audit: false,
    "update-notifier": false,
  };
  const file = join(folder, "npmrc");
  writeFileSync(
    file,
    Object.entries(settings)
      .map((pair) => `${pair.join("=")}\n`)
      .join(""),
  );
  const others = Object.entries(process.env).filter(([name]) => !/^npm_config_/i.test(name));
  const env = { ...Object.fromEntries(others), npm_config_userconfig: file };
  // A project's own `.npmrc` would come before that file.
  const [command, words] = npm("config", "get", "@x:registry");
  const used = execFileSync(command, words, { cwd: clone, env, encoding: "utf8" });
  assert.equal(used.trim(), settings.registry);
  return env;
}
