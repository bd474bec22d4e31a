/**
 * `node keep-code.cjs FILE COMMANDS`: runs the typical tasks of a bundle, and then stores the code
 * that V8 has compiled for them beside it.
 *
 * COMMANDS is the bundle of the commands. It runs one command until it tries to connect, and RE2
 * matches a name. For a bundle with an agent, several agents form a cluster, and some
 * commands are sent to them. Agents then need not compile this code while they join, when all of
 * them are busy.
 */
"use strict";
const { execFile, execFileSync } = require("node:child_process");
const { mkdtempSync, rmSync, writeFileSync } = require("node:fs");
const { createServer } = require("node:net");
const { tmpdir } = require("node:os");
const { basename, join } = require("node:path");
const { promisify } = require("node:util");
const { compileBundle, runBundle } = require("./load-bundle.cjs");

const readyLimitMs = 60_000;
/** How long the agents run without commands, so that they gossip, probe and answer. */
const restMs = 1_500;

const [, , file, commands] = process.argv;
const script = compileBundle(file, undefined);
const loader = `require(${JSON.stringify(require.resolve("./load-bundle.cjs"))})`;
// V8 accepts stored code only with the same flags, and the agent changes one while it runs.
require("node:v8").setFlagsFromString = () => {};

function keep() {
  const code = `${file}.code`;
  writeFileSync(code, script.createCachedData());
  const read = `require("node:fs").readFileSync(${JSON.stringify(code)})`;
  const check = `${loader}.compileBundle(${JSON.stringify(file)}, ${read}).cachedDataRejected`;
  if (execFileSync(process.execPath, ["-p", check], { encoding: "utf8" }) !== "false\n") {
    throw new Error(`V8 does not take back the code it made of ${file}`);
  }
}

if (file === commands) keepCommands();
else if (basename(file) === "re2.cjs") keepRe2();
else void keepAgent();

function keepRe2() {
  const { RE2JS } = runBundle(script, file);
  RE2JS.compile("^(?:web|db)-[0-9]+$").test("web-1");
  keep();
}

function keepCommands() {
  // No agent listens on port 1.
  process.argv.splice(2, Infinity, "members", "-rpc-addr=127.0.0.1:1");
  process.on("exit", () => {
    process.exitCode = 1;
    keep();
    process.exitCode = 0;
  });
  runBundle(script, file);
}

async function keepAgent() {
  const { main } = runBundle(script, file);
  const folder = mkdtempSync(join(tmpdir(), "serf-code-"));
  process.on("exit", () => rmSync(folder, { recursive: true, force: true }));
  const [first, second] = [await startAgent(main, "one"), await startAgent(main, "two")];
  await command(second, "join", first.bind);
  const snapshot = join(folder, "snapshot");
  writeFileSync(snapshot, `alive: one ${first.bind}\nclock: 1\nevent-clock: 1\n`);
  await Promise.all([
    startAgent(main, "three", `-snapshot=${snapshot}`),
    ...["four", "five", "six"].map((name) => startAgent(main, name, `-join=${first.bind}`)),
  ]);
  await command(first, "event", "warm", "up");
  await command(second, "query", "-timeout=200ms", "warm", "up");
  await command(second, "tags", "-set", "warm=up");
  await new Promise((resolve) => setTimeout(resolve, restMs));
  await command(first, "members", "-status=alive");
  keep();
  process.exit(0);
}

/** Starts an agent in this process. @returns its addresses, after it has answered. */
async function startAgent(main, name, ...words) {
  const agent = { bind: `127.0.0.1:${await freePort()}`, rpc: `127.0.0.1:${await freePort()}` };
  main([`-node=${name}`, `-bind=${agent.bind}`, `-rpc-addr=${agent.rpc}`, ...words], () => "");
  const deadlineMs = performance.now() + readyLimitMs;
  for (;;) {
    try {
      await command(agent, "members");
      return agent;
    } catch (error) {
      if (performance.now() > deadlineMs) throw error;
    }
  }
}

/** Runs one of the commands in a separate process. */
function command({ rpc }, name, ...words) {
  const code = `${loader}.loadBundle(${JSON.stringify(commands)})`;
  const argv = ["-e", code, "serf", name, `-rpc-addr=${rpc}`, ...words];
  return promisify(execFile)(process.execPath, argv);
}

function freePort() {
  return new Promise((resolve, reject) => {
    const server = createServer().once("error", reject);
    server.listen(0, "127.0.0.1", () => {
      const { port } = server.address();
      server.close(() => resolve(port));
    });
  });
}
