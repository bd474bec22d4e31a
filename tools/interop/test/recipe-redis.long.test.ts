/**
 * The Redis recipe through a bad day: the commands of its page on Debian's packages, with a password,
 * a token and a key. One of the three machines has the reference's agent.
 */
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { canRunPods, type Pod, PodNetwork, type PodProcess } from "../src/pod-network.ts";
import { ourProgram, type Program, programOnPath, referenceProgram } from "../src/programs.ts";
import { recipes, root } from "../src/recipe-cluster.ts";
import { until } from "../src/running-program.ts";

const ours = ourProgram();
const reference = referenceProgram() as Program;
const needed = [reference, programOnPath("redis-sentinel"), programOnPath("jq")];
const canRun = !needed.includes(undefined) && (await canRunPods());

const PASSWORD = "choose-a-long-one";
const TOKEN = "a-token";
const KEY = "5K9OtfP7efFrNKe5WCQvXvnaXJ5cWP0SvXiwe0kkjM4=";
/** A split vote among the Sentinels delays a failover by 30 s. */
const FAILOVER_MS = 100_000;
/** Three clients, twenty writes a second each, from one check to the end of the next. */
const WRITES_OF_ONE_CHECK = 3 * 20 * 2;

const page = readFileSync(join(recipes, "redis/README.md"), "utf8");
const [install = "", , setUpFirst = "", setUpOther = ""] = [
  ...page.matchAll(/```sh\n(.*?)```/gs),
].map(([, commands]) => commands);

let network: PodNetwork;

class Machine {
  readonly address: string;
  readonly pod: Pod;
  readonly #number: number;
  #agents: PodProcess[] = [];
  writer: PodProcess | undefined;

  constructor(number: number, pod: Pod) {
    this.#number = number;
    this.pod = pod;
    this.address = network.address(number);
  }

  shell(script: string): Promise<string> {
    const variables = `PATH=${network.folder}/bin:$PATH SERF_RPC_AUTH=${TOKEN} REDISCLI_AUTH=${PASSWORD}`;
    return this.pod.shell(`export ${variables}; cd ${recipes}/redis\n${script}`);
  }

  /** A machine as `apt-get install` leaves it. */
  async install(): Promise<void> {
    const own = join(network.folder, `machine-${this.#number}`);
    await this.shell(`mkdir ${own}; mount -t tmpfs none ${own}; mkdir ${own}/etc ${own}/work
      mount -t overlay -o lowerdir=/etc,upperdir=${own}/etc,workdir=${own}/work none /etc
      for folder in /run /var/lib/redis /var/log/redis; do mount -t tmpfs none $folder; done
      systemctl start redis-server; systemctl start redis-sentinel
      ${install}`);
    await until("Redis runs", async () => (await this.ask("ping")).includes("PONG"));
  }

  async startAgent(): Promise<void> {
    const services = "-config-file=/etc/serf-redis/services.json";
    const dns = "-dns-addr=127.0.0.1:8653";
    const start = (program: Program, ...words: string[]): PodProcess =>
      this.pod.start(program, words, { SERF_RPC_AUTH: words[0] === "agent" ? "" : TOKEN });
    const agent = [
      "agent",
      `-node=ip-10-77-0-${this.#number}.eu-west-1.compute.internal`,
      `-config-file=${network.folder}/secrets.json`,
      "-retry-interval=1s",
      ...[1, 2, 3]
        .filter((n) => n !== this.#number)
        .map((n) => `-retry-join=${network.address(n)}`),
    ];
    this.#agents =
      this.#number === 2
        ? [start(reference, ...agent), start(ours, "check", services), start(ours, "dns", dns)]
        : [start(ours, ...agent, services, dns)];
    await until("the agent answers", () => this.succeeds("serf members"));
  }

  succeeds(script: string): Promise<boolean> {
    return this.shell(script).then(
      () => true,
      () => false,
    );
  }

  async ask(words: string): Promise<string> {
    return (await this.shell(`timeout 5 redis-cli ${words} || true`)).trim();
  }

  async resolve(service: string): Promise<string[]> {
    const question = `+short +tries=1 +time=1 @127.0.0.1 -p 8653 ${service}.service.serf`;
    return (await this.shell(`dig ${question} || true`)).match(/^10\..*/gm) ?? [];
  }

  async crash(): Promise<void> {
    for (const { child } of this.#agents) child.kill("SIGKILL");
    await this.shell("systemctl kill redis-server; systemctl kill redis-sentinel");
  }

  link(state: "up" | "down"): Promise<string> {
    return network.switch.shell(`ip link set pod${this.pod.pid} ${state}`);
  }
}

describe.skipIf(!canRun)("the Redis recipe", { timeout: 2 * FAILOVER_MS }, () => {
  const machines: Machine[] = [];
  const counted = new Set<string>();
  const table: Record<string, unknown> = {};

  const acknowledged = (): string[] =>
    machines.flatMap(({ writer }) => writer?.output().split("\n").slice(0, -1) ?? []);

  /** Waits until all agree on one primary with two replicas, and all six clients write to it. */
  async function healthyPrimary(): Promise<Machine> {
    let primary = "";
    const isHealthy = async (machine: Machine): Promise<boolean> => {
      const state = await machine.ask("-p 26379 sentinel replicas redis");
      return (
        (await machine.resolve("redis-primary")).join() === primary &&
        (await machine.resolve("redis")).length === 3 &&
        state.match(/^flags\nslave$/gm)?.length === 2 &&
        state.match(/^master-link-status\nok$/gm)?.length === 2 &&
        (await machine.ask("-p 26379 sentinel ckquorum redis")).startsWith("OK 3")
      );
    };
    const areHealthy = async (): Promise<boolean> => {
      primary = (await (machines[0] as Machine).resolve("redis-primary")).join();
      for (const machine of machines) if (!(await isHealthy(machine))) return false;
      return true;
    };
    await expect.poll(areHealthy, { timeout: FAILOVER_MS, interval: 500 }).toBe(true);
    const before = new Set(acknowledged());
    await until("all clients write", () => {
      const fresh = acknowledged().filter((value) => !before.has(value));
      return new Set(fresh.map((value) => value.replace(/:\d+$/, ""))).size === 6;
    });
    return machines.find(({ address }) => address === primary) as Machine;
  }

  async function hasMovedFrom(old: Machine): Promise<void> {
    const other = machines.find((machine) => machine !== old) as Machine;
    const hasMoved = async (): Promise<boolean> =>
      (await other.resolve("redis-primary")).some((address) => address !== old.address);
    await expect.poll(hasMoved, { timeout: FAILOVER_MS, interval: 500 }).toBe(true);
  }

  /** Counts the acknowledged writes that the primary lacks after a fault. */
  async function lostIn(fault: string, happen: (primary: Machine) => Promise<unknown>) {
    await happen(await healthyPrimary());
    const primary = await healthyPrimary();
    const written = acknowledged().filter((value) => !counted.has(value));
    const kept = new Set((await primary.ask("smembers written")).split("\n"));
    for (const value of written) counted.add(value);
    const lost = (client: string): number =>
      written.filter((value) => value.startsWith(client) && !kept.has(value)).length;
    const result = { dns: lost("dns"), sentinel: lost("sentinel") };
    table[fault] = {
      "lost by DNS": result.dns,
      "by Sentinel": result.sentinel,
      of: written.length,
    };
    expect(await primary.ask("get older")).toBe("data");
    expect(result.dns).toBeLessThanOrEqual(result.sentinel + WRITES_OF_ONE_CHECK);
    return result;
  }

  beforeAll(async () => {
    network = await PodNetwork.start("IPv4");
    const bin = join(network.folder, "bin");
    mkdirSync(bin);
    symlinkSync(join(root, "tools/interop/src/stand-in-systemctl.sh"), join(bin, "systemctl"));
    writeFileSync(join(bin, "serf"), `#!/bin/sh\nexec '${root}serf' "$@"`, { mode: 0o755 });
    const secrets = JSON.stringify({ encrypt_key: KEY, rpc_auth: TOKEN });
    writeFileSync(join(network.folder, "secrets.json"), secrets);
    for (const number of [1, 2, 3])
      machines.push(new Machine(number, await network.addPod(number)));
    await Promise.all(machines.map((each) => each.install().then(() => each.startAgent())));
  });

  afterAll(async () => {
    console.table(table);
    await Promise.all(machines.map((machine) => machine.crash()));
    await network[Symbol.asyncDispose]();
  });

  it("forms a group around the first machine's data, and overwrites no other data", async () => {
    const [first, second, third] = machines as [Machine, Machine, Machine];
    await first.ask("set older data");
    await third.ask("-n 3 set other data");
    await expect(second.shell(setUpOther)).rejects.toThrow("no Sentinel names a primary");

    await first.shell(setUpFirst);
    for (const machine of [second, third]) {
      await until("it is known", async () => (await machine.resolve("redis-sentinel")).length > 0);
    }
    await expect(second.shell(setUpFirst)).rejects.toThrow("the group exists already");
    await expect(third.shell(setUpOther)).rejects.toThrow("the local Redis has data");
    await third.ask("flushall");
    await Promise.all([second.shell(setUpOther), third.shell(setUpOther)]);

    const writer = {
      executable: process.execPath,
      words: [`${root}tools/interop/src/redis-writer.mjs`],
    };
    for (const each of machines) each.writer = each.pod.start(writer, [each.address, PASSWORD]);
    expect(await healthyPrimary()).toBe(first);
    expect(await third.ask("get older")).toBe("data");
  });

  it("loses nothing in a planned switch", async () => {
    const lost = await lostIn("planned switch", async (primary) => {
      await primary.shell("systemctl stop redis-server");
      await hasMovedFrom(primary);
      await primary.shell("systemctl start redis-server");
    });

    expect(lost).toEqual({ dns: 0, sentinel: 0 });
  });

  it("survives the crash of the primary's machine, and its return", async () => {
    const lost = await lostIn("crash", async (primary) => {
      await primary.crash();
      await hasMovedFrom(primary);
      await primary.shell("systemctl start redis-sentinel; systemctl start redis-server");
      await primary.startAgent();
    });

    expect(lost.dns).toBeLessThan(10);
  });

  it.each([
    ["empty return", "rm -r /var/lib/redis/*"],
    ["return with less data", "truncate -s 0 /var/lib/redis/appendonlydir/*.incr.aof"],
  ])("survives a primary that restarts at once: %s", async (fault, damage) => {
    const lost = await lostIn(fault, (primary) =>
      primary.shell(`systemctl kill redis-server; ${damage}; systemctl start redis-server`),
    );

    expect(lost.dns).toBeLessThan(10);
  });

  it("survives a primary that hangs and runs again", async () => {
    const lost = await lostIn("pause", async (primary) => {
      await primary.shell("kill -STOP $(cat /run/redis-server.main-pid)");
      await hasMovedFrom(primary);
      await primary.shell("kill -CONT $(cat /run/redis-server.main-pid)");
    });

    expect(lost.dns).toBeLessThanOrEqual(WRITES_OF_ONE_CHECK);
  });

  it("loses only a few seconds of the writes beside a primary that is cut off", async () => {
    const lost = await lostIn("partition", async (primary) => {
      await primary.link("down");
      await hasMovedFrom(primary);
      await primary.link("up");
    });

    expect(lost.dns).toBeLessThanOrEqual(20 * 5);
  });
});
