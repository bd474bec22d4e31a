/** Starts agents from copies of another agent's state directory, as a machine image does. */
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { freePort } from "@x/test-support";
import { afterEach, beforeEach, expect, it } from "vitest";
import { AgentGroup, type AgentProcess } from "@x/test-support/agent-process";
import { ourProgram } from "@x/test-support/programs";

const ours = ourProgram();
const group = new AgentGroup();
const TOKEN = "s3cret-token";
const PRODUCTION_KEY = Buffer.alloc(32, 7).toString("base64");
const OTHER_KEY = Buffer.alloc(32, 8).toString("base64");

let directory: string;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "clones-"));
});
afterEach(async () => {
  await group.close();
  rmSync(directory, { recursive: true });
});

function write(path: string, content: object | string): string {
  const text = typeof content === "string" ? content : JSON.stringify(content);
  writeFileSync(join(directory, path), text, { mode: 0o600 });
  return join(directory, path);
}

/** Starts an agent on its own state directory. Without `key`, it uses the keyring that is there. */
function start(node: string, key: string | undefined, ...flags: string[]): Promise<AgentProcess> {
  mkdirSync(join(directory, node), { recursive: true });
  if (key !== undefined) write(`${node}/keyring`, [key]);
  const config = write(`${node}.json`, {
    rpc_auth: TOKEN,
    profile: "local",
    ready_timeout: "1s",
    keyring_file: join(directory, node, "keyring"),
    snapshot_path: join(directory, node, "snapshot"),
  });
  return group.start(ours, { node, token: TOKEN, flags: [`-config-file=${config}`, ...flags] });
}

async function stopAndCopy(original: AgentProcess, clone: string): Promise<void> {
  await original.kill("SIGTERM");
  cpSync(join(directory, original.node), join(directory, clone), { recursive: true });
}

async function outputOf(agent: AgentProcess, ...words: string[]): Promise<string> {
  const { stdout, stderr } = await agent.command(ours, words);
  return stdout + stderr;
}

/** Starts a database's agent, and an application's agent that has seen the database. */
async function startProduction(): Promise<{ db: AgentProcess; app: AgentProcess }> {
  const services = write("services.json", { services: [{ name: "db", port: 5432 }] });
  const db = await start("db-1", PRODUCTION_KEY, `-config-file=${services}`);
  const app = await start("app-1", PRODUCTION_KEY, `-retry-join=${db.bind}`);
  await expect.poll(() => outputOf(app, "services", "db")).toContain(":5432");
  return { db, app };
}

it("a clone in another cluster does not list the original's services, or reveal the cluster hash", async () => {
  const { app } = await startProduction();
  const seed = await start("staging-seed", OTHER_KEY);
  await stopAndCopy(app, "staging-app");

  const flags = [`-retry-join=${seed.bind}`, "-log-level=trace"];
  const clone = await start("staging-app", OTHER_KEY, ...flags);

  expect(await outputOf(clone, "services", "db")).not.toContain(":5432");
  await clone.sees("app-1 wrote the file, possibly in another cluster");
  const reports = [];
  for (const command of ["doctor", "info", "config", "services"]) {
    reports.push(await outputOf(clone, command, "-format=json"));
  }
  await clone.kill("SIGTERM");
  for (const { node } of [app, clone]) {
    const file = readFileSync(join(directory, node, "snapshot.catalogue"), "utf8");
    const hash = /"cluster":"(\w{8})/.exec(file)?.[1];
    expect(hash).toBeDefined();
    expect([...reports, app.output, clone.output].join()).not.toContain(hash);
    expect(file.includes("db-1")).toBe(node === app.node);
  }
});

it("a clone of a lone image builder does not render the builder's empty list", async () => {
  const template = write("db.liquid", "{% for s in services.db %}{{ s.id }}{% endfor %}");
  const target = join(directory, "backends");
  const render = ["render", "-once", `-template=${template}:${target}`];
  const builder = await start("builder", PRODUCTION_KEY);
  await builder.command(ours, render);
  expect(readFileSync(target, "utf8")).toBe("");
  await stopAndCopy(builder, "app-1");
  write("backends", "as before");

  const clone = await start("app-1", undefined, `-retry-join=127.0.0.1:${await freePort()}`);

  expect(await clone.command(ours, render)).toMatchObject({ exitCode: 1 });
  expect(readFileSync(target, "utf8")).toBe("as before");
});

it("a container that is recreated with its volume keeps its list, even after a key rotation", async () => {
  const { db, app } = await startProduction();
  for (const step of ["-install", "-use"]) {
    expect(await app.command(ours, ["keys", step, OTHER_KEY])).toMatchObject({ exitCode: 0 });
  }
  await stopAndCopy(app, "3f9c1a7be204");
  await db.kill();

  const recreated = await start("3f9c1a7be204", undefined, `-retry-join=${db.bind}`);

  expect(await outputOf(recreated, "services", "db")).toContain(":5432");
});

it.each(["a key rotation", "a reload of its seeds"])(
  "a container that crashes after %s keeps its list when it is recreated",
  async (change) => {
    const services = write("services.json", { services: [{ name: "db", port: 5432 }] });
    const db = await start("db-1", PRODUCTION_KEY, `-config-file=${services}`);
    const seeds = `-config-file=${write("seeds.json", { retry_join: [db.bind] })}`;
    const app = await start("app-1", PRODUCTION_KEY, seeds);
    const saved = (): string => readFileSync(join(directory, "app-1/snapshot.catalogue"), "utf8");
    const savedHash = (): string | undefined => /"cluster":"(\w+)/.exec(saved())?.[1];
    await expect.poll(saved).toContain("5432");
    const hashBefore = savedHash();

    if (change === "a key rotation") {
      for (const step of ["-install", "-use"]) await app.command(ours, ["keys", step, OTHER_KEY]);
    } else {
      write("seeds.json", { retry_join: [db.bind, `127.0.0.1:${await freePort()}`] });
      await app.command(ours, ["reload"]);
    }
    await expect.poll(savedHash).not.toBe(hashBefore);
    await Promise.all([app.kill(), db.kill()]);
    cpSync(join(directory, "app-1"), join(directory, "3f9c1a7be204"), { recursive: true });
    const recreated = await start("3f9c1a7be204", undefined, seeds);

    expect(await outputOf(recreated, "services", "db")).toContain(":5432");
  },
);

it("a clone keeps the original's run-time state, and warns about it once", async () => {
  const services = [{ name: "job", port: 9000, check: { ttl: "1h" } }];
  const original = await start("original", PRODUCTION_KEY);
  await original.command(ours, ["register", write("job.json", { services })]);
  await original.command(ours, ["heartbeat", "job"]);
  await original.command(ours, ["drain", "-reason=imaging", "-wait=0s"]);
  await stopAndCopy(original, "copy");

  for (const expected of [["original saved: drains, registered instances, heartbeats"], []]) {
    const clone = await start("copy", undefined);
    expect(await outputOf(clone, "services", "job")).toMatch(/:9000 .*imaging/);
    await clone.kill("SIGTERM");
    expect(clone.output.match(/(?<=\[WARN\].* restores state that )[^.]*/g) ?? []).toEqual(
      expected,
    );
  }
});
