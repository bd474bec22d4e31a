/**
 * Runs the programs of docs/library.md as their reader does: in a project that has installed the packed
 * libraries. Each check throws if its program does not do what the page says.
 */
import assert from "node:assert/strict";
import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { cpSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { createServer } from "node:net";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import { promisify } from "node:util";
import { build } from "esbuild";
import { root, toolScript } from "./prepare.mjs";

const WAIT_LIMIT_MS = 90_000;

const WATCHER = `import { startSerf } from "@x/serf/node";
const onEvent = ({ kind, members = [] }) => members.forEach(({ name }) => console.log(kind, name));
await startSerf({ name: "watcher", bind: process.argv[2], onEvent });`;

/** Copies the programs into the project. */
export function addPrograms(project) {
  cpSync(join(root, "examples", "node-program"), project, { recursive: true });
  writeFileSync(join(project, "watcher.mjs"), WATCHER);
}

/**
 * What each program shows.
 *
 * @param runtime - the command that runs a file, with its first words.
 */
export function programChecks(project, runtime = [process.execPath]) {
  const check = (body) => async () => {
    const programs = [];
    const start = (...words) => {
      programs.push(startProgram([...runtime, ...words], project));
      return programs.at(-1);
    };
    try {
      await body(start);
    } finally {
      for (const program of programs) program.killGroup();
    }
  };
  return {
    "ownership.mjs moves the work of a killed member": check(ownership),
    "blocked.mjs runs a member in a thread, and ends": check((start) =>
      blocked(start, "blocked.mjs"),
    ),
    "blocked.mjs does so as one bundled file": check(async (start) => {
      for (const format of ["esm", "cjs"]) await blocked(start, await bundled(project, format));
    }),
    "workers.mjs makes a member of each worker": check(workers),
    "restart.mjs leaves, and finds the cluster again without an address": check(restart),
    "values.ts compiles, and sends values": check((start) => values(start, project)),
  };
}

/** Runs `death.test.mjs` with this repository's Vitest. */
export async function runUsersTest(project) {
  symlinkSync(join(root, "node_modules", "vitest"), join(project, "node_modules", "vitest"));
  const words = [toolScript("vitest", "vitest"), "run", "--reporter=json"];
  const { stdout } = await promisify(execFile)(process.execPath, words, { cwd: project });
  assert.equal(JSON.parse(stdout).numPassedTests, 1);
}

async function ownership(start) {
  const binds = [await freeAddress(), await freeAddress(), await freeAddress()];
  const members = binds.map((bind, index) =>
    start("ownership.mjs", `web-${index}`, bind, ...binds),
  );
  const writers = () =>
    members.filter(({ output }) => /writes the report(?![^]*stops)/.test(output));
  await until(
    () => writers().length === 1 && members.every(({ output }) => output.includes("belongs to")),
    members,
  );
  const [writer] = writers();

  writer.killGroup();

  await until(() => writers().some((member) => member !== writer), members);
}

async function blocked(start, file) {
  const program = start(file, "busy", "127.0.0.1:0");
  await program.succeeds();
  assert.equal(program.output, "busy is alive\n");
}

/** @returns the path of a file outside the project, which has no `node_modules` to fall back on. */
async function bundled(project, format) {
  const outfile = join(`${project}-bundles`, format === "esm" ? "blocked.mjs" : "blocked.cjs");
  const source = readFileSync(join(project, "blocked.mjs"), "utf8");
  // CommonJS has no `await` outside functions.
  const contents = format === "esm" ? source : `${source.replace("\n\n", "\n(async () => {")}})();`;
  const stdin = { contents, resolveDir: project };
  await build({ stdin, outfile, format, bundle: true, minify: true, platform: "node" });
  return outfile;
}

async function workers(start) {
  const seed = await freeAddress();
  const watcher = await startWatcher(start, seed);
  const primary = start("workers.mjs", "127.0.0.1", seed);
  await until(
    () => watcher.output.match(/^member-join .*-\d+$/gm)?.length === 2,
    [watcher, primary],
  );

  for (const [, pid] of watcher.output.matchAll(/^member-join .*-(\d+)$/gm))
    process.kill(Number(pid), "SIGINT");

  await until(() => watcher.output.match(/^member-leave/gm)?.length === 2, [watcher, primary]);
}

async function restart(start) {
  const [seed, bind] = [await freeAddress(), await freeAddress()];
  const watcher = await startWatcher(start, seed);
  const first = start("restart.mjs", "web", bind, seed);
  await until(
    () => first.output.includes("serves") && watcher.output.includes("member-join web"),
    [watcher, first],
  );

  first.killGroup("SIGTERM");
  await first.succeeds();
  const second = start("restart.mjs", "web", bind);

  await until(
    () => /member-leave web\n[^]*member-join web/.test(watcher.output),
    [watcher, second],
  );
}

async function values(start, project) {
  const types = ["--types", "node", "--typeRoots", join(root, "node_modules", "@types")];
  const flags = [
    "--strict",
    "--module",
    "nodenext",
    "--target",
    "es2023",
    "--lib",
    "esnext",
    ...types,
  ];
  const words = [toolScript("typescript", "tsc"), ...flags, "values.ts"];
  await promisify(execFile)(process.execPath, words, { cwd: project });
  const program = start("values.js");
  await program.succeeds();
  assert.match(program.output, /^web-1 [\d.]+\ndeploying 1\.4\.2\n$/);
}

/** Starts a member that prints what happens to the others. */
async function startWatcher(start, bind) {
  const watcher = start("watcher.mjs", bind);
  await until(() => watcher.output.includes("member-join watcher"), [watcher]);
  return watcher;
}

/** Starts a program in a process group of its own. */
function startProgram([command, ...words], cwd) {
  const env = { ...process.env, NO_COLOR: "1", FORCE_COLOR: undefined };
  const child = spawn(command, words, {
    cwd,
    env,
    detached: true,
    stdio: ["ignore", "pipe", "pipe"],
  });
  let status;
  const program = {
    output: "",
    async succeeds() {
      await until(() => status !== undefined, [program]);
      assert.equal(status, 0, program.output);
    },
    killGroup(signal = "SIGKILL") {
      try {
        if (status === undefined) process.kill(-Number(child.pid), signal);
      } catch (error) {
        // It has just ended.
        if (error.code !== "ESRCH") throw error;
      }
    },
  };
  for (const stream of [child.stdout, child.stderr]) {
    stream.setEncoding("utf8").on("data", (text) => (program.output += text));
  }
  child.on("close", (code, signal) => (status = code ?? signal));
  return program;
}

async function until(condition, programs) {
  const endMs = performance.now() + WAIT_LIMIT_MS;
  while (!condition()) {
    const outputs = programs.map(({ output }) => output).join("\n---\n");
    assert.ok(
      performance.now() < endMs,
      `${condition} stays false. The programs said:\n${outputs}`,
    );
    await setTimeout(50);
  }
}

async function freeAddress() {
  const server = createServer();
  await once(server.listen(0, "127.0.0.1"), "listening");
  const { port } = server.address();
  await once(server.close(), "close");
  return `127.0.0.1:${port}`;
}
