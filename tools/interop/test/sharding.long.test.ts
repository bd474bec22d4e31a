/** The recipe `examples/recipes/sharding`, under load. */
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { afterAll, expect, it } from "vitest";
import { freePort, until } from "../src/agent-process.ts";
import { recipes, root } from "../src/recipe-cluster.ts";

const KEYS = Array.from({ length: 60 }, (_, index) => `customer-${index}`);
const WORKERS = ["ip-10-0-1-185.eu-west-1.compute.internal", "worker-2", "worker-3"];

const children = new Map<string, ChildProcess>();
afterAll(() => {
  for (const child of children.values()) child.kill("SIGKILL");
});

async function start(program: string, name: string, ...words: readonly string[]): Promise<void> {
  const file = `${recipes}/sharding/${program}.ts`;
  const child = spawn(process.execPath, ["--import=tsx", file, name, ...words], {
    cwd: root,
    stdio: ["ignore", "pipe", "ignore"],
  });
  children.set(name, child);
  let output = "";
  child.stdout.on("data", (chunk: Buffer) => (output += chunk.toString()));
  await until(`${name} is ready`, () => output.includes("is ready"));
}

async function stop(name: string, signal: NodeJS.Signals): Promise<unknown> {
  const child = children.get(name) as ChildProcess;
  child.kill(signal);
  const [status] = (await once(child, "exit")) as unknown[];
  return status;
}

it("answers every request during a kill -9 and a rolling restart", async () => {
  const [seed, httpPort] = [`127.0.0.1:${await freePort()}`, await freePort()];
  const binds = new Map<string, string>();
  for (const name of WORKERS) binds.set(name, `127.0.0.1:${await freePort()}`);
  const startWorker = (name: string): Promise<void> =>
    start("worker", name, binds.get(name) ?? "", seed);
  await start("router", "router", seed, String(httpPort));
  await Promise.all(WORKERS.map(startWorker));
  const workerOf = async (key: string): Promise<string> => {
    const response = await fetch(`http://127.0.0.1:${httpPort}/${key}`);
    const text = await response.text();
    return response.ok ? (JSON.parse(text) as { worker: string }).worker : "FAILED";
  };
  const owners = (): Promise<string[]> => Promise.all(KEYS.map(workerOf));
  await until("all workers own keys", async () => new Set(await owners()).size === WORKERS.length);
  const before = await owners();
  const answers = new Set<string>();
  let isDone = false;
  const load = (async () => {
    while (!isDone) for (const worker of await owners()) answers.add(worker);
  })();
  const allAreBack = (): Promise<unknown> =>
    until("the keys are back", async () => String(await owners()) === String(before));

  await stop("worker-3", "SIGKILL");
  const afterKill = await owners();
  await startWorker("worker-3");
  await allAreBack();
  for (const name of WORKERS) {
    expect(await stop(name, "SIGTERM")).toBe(0);
    await startWorker(name);
    await allAreBack();
  }
  isDone = true;
  await load;

  expect([...answers].sort()).toEqual(WORKERS);
  expect(KEYS.filter((_, index) => before[index] !== afterKill[index])).toEqual(
    KEYS.filter((_, index) => before[index] === "worker-3"),
  );
}, 180_000);
