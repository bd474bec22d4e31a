/**
 * Fault injection for examples/node-services. Each service undergoes a rolling restart, a crash and
 * a pause under load, and no request may fail.
 */
import assert from "node:assert/strict";
import { cpSync, mkdirSync } from "node:fs";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import { freePort } from "@x/test-support";
import {
  assertValidArguments,
  freeAddress,
  startProgram,
  startWatcher,
  waitWithOutput,
} from "./node-program.mjs";
import { root } from "../../../run/prepare.mjs";

const NAMES = ["ip-10-0-1-185.eu-west-1.compute.internal", "second", "third"];
const REQUEST_INTERVAL_MS = 25;
const REQUEST_TIMEOUT_MS = 30_000;

/**
 * Tests the three services concurrently. Call `addPrograms` first.
 *
 * @returns a summary line for each service.
 * @throws if any request failed.
 */
export async function tryServices(project, checkout = root) {
  cpSync(join(checkout, "examples", "node-services"), project, { recursive: true });
  cpSync(join(checkout, "examples/recipes/sharding/limiter.mjs"), join(project, "limiter.mjs"));
  const programs = [];
  const start = (...args) => {
    programs.push(startProgram([process.execPath, ...args], project));
    return programs.at(-1);
  };
  const outcomes = await Promise.allSettled(
    Object.entries({ limiter, cache, proxy }).map(async ([name, scenario]) => {
      const seed = await freeAddress();
      const watcher = await startWatcher(start, seed);
      const { requestCount, failures } = await scenario({ project, start, seed, watcher });
      assert.deepEqual(failures, [], `${name}: ${failures.length} of ${requestCount} failed`);
      return `${name}.mjs: 0 of ${requestCount} requests failed`;
    }),
  );
  for (const program of programs) program.killGroup();
  assertValidArguments(programs);
  return outcomes.map(({ value, reason }) => value ?? assert.fail(reason));
}

function limiter({ start, seed, watcher }) {
  return injectFaults({
    watcher,
    start: (name, bind, port) => listening(start("limiter.mjs", name, bind, port, seed), port),
    request: async (port, number) =>
      assert.match(await call(port, `/user-${number % 200}`), /"count":/),
  });
}

async function cache({ project, start, seed, watcher }) {
  const store = join(project, "store");
  mkdirSync(store);
  return injectFaults({
    watcher,
    start: (name, bind, port) => listening(start("cache.mjs", name, bind, port, store, seed), port),
    async request(port, number) {
      const path = `/values/key-${number % 20}`;
      if (number % 4 === 0) await call(port, path, { method: "PUT", body: String(number) });
      await call(port, number % 4 === 0 ? path : "/chat");
    },
    async beforePause({ paused, other }) {
      await call(other, "/values/price", { method: "PUT", body: "old" });
      assert.equal(await call(paused, "/values/price"), "old");
    },
    async duringPause({ other }) {
      await call(other, "/values/price", { method: "PUT", body: "new" });
      await call(other, "/chat", { method: "POST", body: "are you there?" });
    },
    hasCaughtUp: async ({ paused }) =>
      (await call(paused, "/values/price")) === "new" &&
      (await call(paused, "/chat")) === "are you there?",
  });
}

async function proxy({ start, seed, watcher }) {
  const port = String(await freePort());
  await listening(start("proxy.mjs", "proxy", await freeAddress(), port, seed), port);
  return injectFaults({
    watcher,
    async start(name, bind) {
      const program = start("service.mjs", name, bind, seed);
      await waitWithOutput(() => program.output.includes("serves"), [program]);
      return program;
    },
    request: async () => assert.ok(NAMES.includes((await call(port, "/")).trim())),
  });
}

/**
 * Starts three processes of a service and spreads requests across them. Meanwhile, it restarts each
 * process in turn, kills one, and pauses another. Returns the request count and the failures.
 */
async function injectFaults(service) {
  const { watcher } = service;
  const processes = [];
  const start = async (each) => {
    each.program = await service.start(each.name, each.bind, each.port);
    each.isUp = true;
  };
  for (const name of NAMES) {
    processes.push({
      name,
      bind: await freeAddress(),
      port: String(await freePort()),
      requests: Promise.resolve(),
    });
    await start(processes.at(-1));
  }
  const failures = [];
  let requestCount = 0;
  const load = setInterval(() => {
    const up = processes.filter(({ isUp }) => isUp);
    const each = up[Math.floor(requestCount / 4) % up.length];
    const failed = (error) => failures.push(`${error.message} ${error.cause?.message ?? ""}`);
    const request = service.request(each.port, requestCount++).catch(failed);
    each.requests = each.requests.then(() => request);
  }, REQUEST_INTERVAL_MS);
  const drainAndSignal = async (each, signal) => {
    each.isUp = false;
    await each.requests;
    each.program.killGroup(signal);
  };
  const hasFailed = ({ name }) =>
    waitWithOutput(() => watcher.output.includes(`member-failed ${name}\n`), [watcher]);
  try {
    for (const each of processes) {
      each.isUp = false;
      each.program.killGroup("SIGTERM");
      await each.program.succeeds();
      await start(each);
    }
    const [killed, paused, other] = processes;
    await drainAndSignal(killed, "SIGKILL");
    await hasFailed(killed);

    const ports = { paused: paused.port, other: other.port };
    await service.beforePause?.(ports);
    await drainAndSignal(paused, "SIGSTOP");
    await hasFailed(paused);
    await service.duringPause?.(ports);
    paused.program.killGroup("SIGCONT");
    paused.isUp = true;
    await waitWithOutput(() => service.hasCaughtUp?.(ports) ?? true, [paused.program]);
    // Keep sending requests while the resumed process rejoins the cluster.
    await setTimeout(2_000);
  } finally {
    clearInterval(load);
  }
  for (const { requests } of processes) await requests;
  return { requestCount, failures };
}

async function call(port, path, options = {}) {
  const signal = AbortSignal.timeout(REQUEST_TIMEOUT_MS);
  const response = await fetch(`http://127.0.0.1:${port}${path}`, { ...options, signal });
  const text = await response.text();
  if (!response.ok) throw new Error(`${path}: ${response.status} ${text}`);
  return text;
}

async function listening(program, port) {
  await waitWithOutput(
    () =>
      fetch(`http://127.0.0.1:${port}/`)
        .then(
          (response) => response.text(),
          () => undefined,
        )
        .then((text) => text !== undefined),
    [program],
  );
  return program;
}
