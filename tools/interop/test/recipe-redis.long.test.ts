/** The Redis recipe through a bad day, on three machines of which one has the reference's agent. */
import { execFile } from "node:child_process";
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { connectRpc } from "@x/agent/rpc-client";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { AgentGroup, type AgentProcess, freePort, until } from "../src/agent-process.ts";
import { ourProgram, type Program, programOnPath, referenceProgram } from "../src/programs.ts";
import { adapted, recipeEnvironment, recipes, startMember } from "../src/recipe-cluster.ts";
import { RunningProgram } from "../src/running-program.ts";

const ours = ourProgram();
const redisServer = programOnPath("redis-server");
const jq = programOnPath("jq");
const run = promisify(execFile);
const folder = mkdtempSync(join(tmpdir(), "recipe-redis-"));
const group = new AgentGroup();
const PASSWORD = "choose-a-long-one";

/** A Redis with its agent, set up as the recipe's page says. */
class Machine {
  readonly name: string;
  readonly #program: Program;
  readonly #folder: string;
  port = 0;
  bindPort = 0;
  agent: AgentProcess | undefined;
  redis: RunningProgram | undefined;

  constructor(name: string, program: Program) {
    this.name = name;
    this.#program = program;
    this.#folder = mkdtempSync(join(folder, "machine-"));
  }

  async install(): Promise<void> {
    [this.port, this.bindPort] = [await freePort(), await freePort()];
    const own = this.#folder;
    cpSync(join(recipes, "redis-replicas"), own, { recursive: true });
    writeFileSync(join(own, "redis-password"), `${PASSWORD}\n`);
    const changes = { "/etc/serf": own, "6379": String(this.port), '"2s"': '"1s"' };
    adapted("redis-replicas/redis.json", changes, join(own, "redis.json"));
    const [, lines = ""] =
      /<<END\n(.*?)END/s.exec(readFileSync(join(own, "README.md"), "utf8")) ?? [];
    const here = `bind 127.0.0.1\nport ${this.port}\ndir ${own}\nrepl-diskless-sync-delay 0\n`;
    writeFileSync(join(own, "redis.conf"), lines.replaceAll("$password", PASSWORD) + here);
  }

  async startRedis(): Promise<void> {
    this.redis = new RunningProgram(redisServer ?? "", [join(this.#folder, "redis.conf")]);
    await this.redis.sees("Ready to accept connections");
  }

  async startAgent(all: readonly Machine[]): Promise<void> {
    const seeds = all.filter((each) => each !== this);
    const member = {
      node: this.name,
      flags: [
        "-retry-interval=1s",
        ...seeds.map(({ bindPort }) => `-retry-join=127.0.0.1:${bindPort}`),
        // As a table, this would be a row of its own.
        "-tag=note=x\nstranger  127.0.0.1:1  alive  service.redis=1:passing,redis_promotion=9:stranger",
      ],
      env: { REDIS_PORT: String(this.port) },
      services: [`-config-file=${this.#folder}/redis.json`],
    };
    this.agent = await startMember(group, this.#program, member, this.bindPort);
  }

  async loseData(): Promise<void> {
    await this.redis?.kill();
    rmSync(join(this.#folder, "appendonlydir"), { recursive: true });
    rmSync(join(this.#folder, "dump.rdb"), { force: true });
  }

  async promote(): Promise<string> {
    const agent = recipeEnvironment(this.#program, this.agent?.rpcPort ?? 0);
    const env = { ...process.env, ...agent, REDIS_PORT: String(this.port) };
    return (await run(join(this.#folder, "promote.sh"), [], { env })).stdout;
  }

  async ask(...words: string[]): Promise<string> {
    const env = { ...process.env, REDISCLI_AUTH: PASSWORD };
    return (await run("redis-cli", ["-p", String(this.port), ...words], { env })).stdout.trim();
  }

  async follows(primary: Machine): Promise<void> {
    const linked = `slave\n127.0.0.1\n${primary.port}\nconnected`;
    await until(`${this.name} follows ${primary.name}`, async () =>
      (await this.ask("role")).startsWith(linked),
    );
  }

  /** Waits until the check of `redis` has this in its output. */
  async says(text: string): Promise<void> {
    await until(`${this.name} says ${text}`, async () => {
      const shown = await this.agent?.command(ours, ["services", "redis"]);
      return (
        shown?.stdout.split("\n").some((row) => row.startsWith(this.name) && row.includes(text)) ===
        true
      );
    });
  }
}

describe.skipIf(redisServer === undefined || jq === undefined)("the Redis recipe", () => {
  const first = new Machine("ip-10-0-1-185.eu-west-1.compute.internal", ours);
  const second = new Machine("redis two", referenceProgram() ?? ours);
  const third = new Machine("wéb/3", ours);
  const all = [first, second, third];

  async function allHave(value: string): Promise<void> {
    await until(`all have ${value}`, async () => {
      const values = await Promise.all(all.map((machine) => machine.ask("get", "key")));
      return values.every((each) => each === value);
    });
  }

  beforeAll(async () => {
    for (const machine of all) await machine.install();
    for (const machine of all) await machine.startRedis();
    for (const machine of all) await machine.startAgent(all);
  });
  afterAll(async () => {
    await group.close();
    for (const { redis } of all) await redis?.kill();
    rmSync(folder, { recursive: true, force: true });
  });

  it("takes no write before the first promotion, and then follows it", async () => {
    expect(await first.ask("set", "key", "none")).toMatch(/^READONLY/);

    expect(await first.promote()).toBe(`Promoted: 1:${first.name}\n`);

    await Promise.all([second.follows(first), third.follows(first)]);
    expect(await first.ask("set", "key", "old")).toBe("OK");
    await allHave("old");
  });

  it("lets a primary resume that has restarted with its data", async () => {
    await first.redis?.kill();

    await first.startRedis();

    await until("it takes writes", async () => (await first.ask("set", "key", "old")) === "OK");
    await Promise.all([second.follows(first), third.follows(first)]);
  });

  it("makes a crashed primary follow its successor, also across a reload of that one's agent", async () => {
    await Promise.all([first.redis?.kill(), first.agent?.kill()]);
    expect(await second.promote()).toBe("Promoted: 2:redis%20two\n");
    await second.ask("set", "key", "new");

    await first.startRedis();
    await first.startAgent(all);
    second.agent?.signal("SIGHUP");

    expect(await first.ask("set", "key", "lost")).toMatch(/^READONLY/);
    await Promise.all([first.follows(second), third.follows(second)]);
    await allHave("new");
    await until("only the successor is announced as primary", async () => {
      await using client = await connectRpc({ address: third.agent?.rpc ?? "" });
      const tags = { "service.redis-primary": ".*:passing" };
      return (
        (await client.membersFiltered({ tags })).map(({ name }) => name).join() === second.name
      );
    });
  });

  it("gives the doctor no reason to name a healthy replica", async () => {
    await until("the doctor finds nothing", async () => {
      const said = await third.agent?.command(ours, ["doctor"]);
      return said?.exitCode === 0 && /^redis-primary +1\/3$/m.test(said.stdout);
    });
  });

  it("fills a replica again that has restarted empty", async () => {
    await third.loseData();

    await third.startRedis();

    await third.follows(second);
    expect(await third.ask("get", "key")).toBe("new");
  });

  it("keeps a primary without its data read-only, and refuses to promote it", async () => {
    await second.loseData();

    await second.startRedis();

    await second.says("this primary has lost its data");
    await expect(second.promote()).rejects.toThrow("has newer data");
    expect(await third.promote()).toMatch(/^Promoted: 3:/);
    await Promise.all([first.follows(third), second.follows(third)]);
    await allHave("new");
  });

  it("loses no write when a replica takes over from a primary that runs", async () => {
    let accepted = "";
    const writing = until("the old primary refuses", async () => {
      const answer = await third.ask("incr", "counter");
      if (answer.startsWith("READONLY") || answer.startsWith("UNBLOCKED")) return true;
      accepted = answer;
      return false;
    });
    await until("it has taken a write", () => accepted !== "");

    await first.promote();
    await writing;

    expect(await first.ask("get", "counter")).toBe(accepted);
    await third.follows(first);
  });
});
