/**
 * Runs a Redis replication group (Debian's Redis and Sentinel) on several machines in an isolated
 * network. A group either follows `examples/recipes/redis`, with authentication and encryption, or
 * runs without Serf as a baseline.
 */
import { mkdirSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { until } from "@x/test-support";
import { canRunPods, type Pod, PodNetwork, type PodProcess } from "./pod-network.ts";
import {
  ourCommand,
  ourProgram,
  type Program,
  programOnPath,
  referenceProgram,
} from "@x/test-support/programs";
import { commandsOf, recipes, root } from "@x/test-support/recipe-cluster";

const PASSWORD = "choose-a-long-one";
const TOKEN = "a-token";
const KEY = "5K9OtfP7efFrNKe5WCQvXvnaXJ5cWP0SvXiwe0kkjM4=";
/**
 * How long to wait for a failover. It allows for split votes among the Sentinels, each of which
 * delays the failover by 30 s.
 */
export const FAILOVER_MS = 100_000;

const [INSTALL = "", , SET_UP_FIRST = "", SET_UP_OTHER = "", REQUIRE_TWO_REPLICAS = ""] =
  commandsOf("examples/recipes/redis/README.md");

type TwoOrMore<T> = [T, T, ...T[]];

/** Checks the prerequisites of the Redis tests. */
export async function canRunRedis(): Promise<boolean> {
  const needed = [
    referenceProgram(),
    ...["redis-sentinel", "jq", "nft"].map((name) => programOnPath(name)),
  ];
  return !needed.includes(undefined) && canRunPods();
}

/**
 * One machine of a Redis replication group. If the group uses Serf, machine 2 runs HashiCorp Serf
 * and the other machines run our agent.
 */
export class RedisMachine {
  readonly address: string;
  readonly #pod: Pod;
  readonly #number: number;
  readonly #group: RedisGroup;
  #agents: PodProcess[] = [];

  constructor(group: RedisGroup, number: number, pod: Pod) {
    this.#group = group;
    this.#number = number;
    this.#pod = pod;
    this.address = group.network.address(number);
  }

  /** Runs a script as root in the recipe's directory. */
  shell(script: string): Promise<string> {
    const path = `${this.#group.network.folder}/bin:$PATH`;
    const variables = `PATH=${path} SERF_RPC_AUTH=${TOKEN} REDISCLI_AUTH=${PASSWORD}`;
    return this.#pod.shell(`export ${variables}; cd ${recipes}/redis\n${script}`);
  }

  /** Mounts private file systems that look like a fresh installation of the Debian packages. */
  async install(): Promise<void> {
    const own = join(this.#group.network.folder, `machine-${this.#number}`);
    await this.shell(`mkdir ${own}; mount -t tmpfs none ${own}; mkdir ${own}/etc ${own}/work
      mount -t overlay -o lowerdir=/etc,upperdir=${own}/etc,workdir=${own}/work none /etc
      for folder in /run /var/lib/redis /var/log/redis; do mount -t tmpfs none $folder; done
      ${this.#group.hasSerf ? INSTALL : ""}`);
  }

  /**
   * Runs the `setup.sh` command from the recipe's README, in the form for the first machine or for
   * the other machines.
   */
  setUp(place: "first" | "other"): Promise<string> {
    return this.shell(place === "first" ? SET_UP_FIRST : SET_UP_OTHER);
  }

  /** Runs the commands that the recipe's README gives for a group of five or six machines. */
  requireTwoReplicas(): Promise<string> {
    return this.shell(REQUIRE_TWO_REPLICAS);
  }

  /** Simulates a boot by starting Sentinel, Redis and, if the group uses Serf, the agent. */
  async boot(): Promise<void> {
    await this.shell("systemctl start redis-sentinel; systemctl start redis-server");
    await until("Redis runs", async () => (await this.ask("ping")).includes("PONG"));
    if (this.#group.hasSerf) await this.#startAgent();
  }

  async crash(): Promise<void> {
    for (const { child } of this.#agents) child.kill("SIGKILL");
    await this.shell("systemctl kill redis-sentinel; systemctl kill redis-server");
    await Promise.all(this.#agents.splice(0).map(({ ended }) => ended));
  }

  /** Runs `redis-cli` and returns its output, which is empty if Redis does not respond. */
  async ask(words: string): Promise<string> {
    return (await this.shell(`timeout 5 redis-cli ${words} || true`)).trim();
  }

  /** Resolves a service's addresses through this machine's Serf DNS server. */
  async resolve(service: string): Promise<string[]> {
    const digArgs = `+short +tries=1 +time=1 @127.0.0.1 -p 8653 ${service}.service.serf`;
    return (await this.shell(`dig ${digArgs} || true`)).match(/^10\..*/gm) ?? [];
  }

  /** Looks up the primary through Serf's DNS, or through Sentinel in a group without Serf. */
  async primaryAddresses(): Promise<string[]> {
    if (this.#group.hasSerf) return this.resolve("redis-primary");
    const named = await this.ask("-p 26379 sentinel get-master-addr-by-name redis");
    return named.match(/^10\..*/gm) ?? [];
  }

  link(state: "up" | "down"): Promise<string> {
    return this.#group.network.switch.shell(`ip link set pod${this.#pod.pid} ${state}`);
  }

  /**
   * Starts `redis-writer.mjs`, whose two clients write to the primary continuously. `crash` does
   * not stop this process.
   */
  startWriter(): PodProcess {
    const words = [`${root}tools/e2e/src/redis-writer.mjs`];
    return this.#pod.start({ executable: process.execPath, words }, [this.address, PASSWORD]);
  }

  async #startAgent(): Promise<void> {
    const { network } = this.#group;
    const ours = ourProgram();
    const services = "-config-file=/etc/serf-redis/services.json";
    const dns = "-dns-addr=127.0.0.1:8653";
    const start = (program: Program, ...words: string[]): PodProcess =>
      this.#pod.start(program, words, { SERF_RPC_AUTH: words[0] === "agent" ? "" : TOKEN });
    const agent = [
      "agent",
      `-node=ip-10-77-0-${this.#number}.eu-west-1.compute.internal`,
      `-config-file=${network.folder}/secrets.json`,
      "-retry-interval=1s",
      ...this.#group.othersThan(this).map(({ address }) => `-retry-join=${address}`),
    ];
    this.#agents =
      this.#number === 2
        ? [
            start(referenceProgram() as Program, ...agent),
            start(ours, "check", services),
            start(ours, "dns", dns),
          ]
        : [start(ours, ...agent, services, dns)];
    await until(
      "the agent answers",
      async () => (await this.shell("serf members || true")).includes("alive"),
      FAILOVER_MS,
    );
  }
}

/** A Redis replication group of three or more machines. */
export class RedisGroup implements AsyncDisposable {
  readonly network: PodNetwork;
  readonly hasSerf: boolean;
  readonly machines: RedisMachine[] = [];

  private constructor(network: PodNetwork, hasSerf: boolean) {
    this.network = network;
    this.hasSerf = hasSerf;
  }

  /**
   * Creates a group in which the recipe's files are installed, and Redis, Sentinel and the agents
   * are running. `setup.sh` has not run yet.
   */
  static async withRecipe(size = 3): Promise<RedisGroup> {
    const group = await RedisGroup.#install({ hasSerf: true, size });
    await Promise.all(group.machines.map((machine) => machine.boot()));
    return group;
  }

  /** Creates a baseline group without Serf, copying the Redis and Sentinel settings of `model`. */
  static async plainLike(model: RedisGroup): Promise<RedisGroup> {
    const group = await RedisGroup.#install({ hasSerf: false, size: model.machines.length });
    const files = `${group.network.folder}/settings.tar`;
    for (const [index, machine] of group.machines.entries()) {
      await model.machines[index]?.shell(`tar -C /etc/redis -cf ${files} redis.conf sentinel.conf`);
      await machine.shell(`tar -C /etc/redis -xf ${files}`);
      await machine.boot();
    }
    return group;
  }

  static async #install({
    hasSerf,
    size,
  }: {
    readonly hasSerf: boolean;
    readonly size: number;
  }): Promise<RedisGroup> {
    const network = await PodNetwork.start("IPv4");
    const bin = join(network.folder, "bin");
    mkdirSync(bin);
    symlinkSync(join(root, "tools/e2e/src/stand-in-systemctl.sh"), join(bin, "systemctl"));
    writeFileSync(join(bin, "serf"), `#!/bin/sh\nexec '${ourCommand()}' "$@"`, { mode: 0o755 });
    const secrets = JSON.stringify({ encrypt_key: KEY, rpc_auth: TOKEN });
    writeFileSync(join(network.folder, "secrets.json"), secrets);
    const group = new RedisGroup(network, hasSerf);
    for (let number = 1; number <= size; number += 1) {
      group.machines.push(new RedisMachine(group, number, await network.addPod(number)));
    }
    await Promise.all(group.machines.map((machine) => machine.install()));
    return group;
  }

  /** Runs `setup.sh` on every machine, starting with the first. */
  async setUp(): Promise<void> {
    const first = this.machines[0] as RedisMachine;
    await first.setUp("first");
    for (const machine of this.othersThan(first)) {
      await slowly("it is known", async () => (await machine.resolve("redis-sentinel")).length > 0);
      await machine.setUp("other");
    }
  }

  othersThan(machine: RedisMachine): TwoOrMore<RedisMachine> {
    return this.machines.filter((each) => each !== machine) as TwoOrMore<RedisMachine>;
  }

  /** Waits until all machines agree on one primary that all others replicate, and returns it. */
  async healthyPrimary(): Promise<RedisMachine> {
    const size = this.machines.length;
    let primary = "";
    const isHealthy = async (machine: RedisMachine): Promise<boolean> => {
      const state = await machine.ask("-p 26379 sentinel replicas redis");
      return (
        state.match(/^flags\nslave$/gm)?.length === size - 1 &&
        state.match(/^master-link-status\nok$/gm)?.length === size - 1 &&
        (await machine.primaryAddresses()).join() === primary &&
        (!this.hasSerf || (await machine.resolve("redis")).length === size) &&
        (await machine.ask("-p 26379 sentinel ckquorum redis")).startsWith(`OK ${size}`) &&
        (await machine.ask(`-h ${primary} info replication`)).includes(`good_slaves:${size - 1}`)
      );
    };
    await slowly("the group is healthy", async () => {
      primary = (await (this.machines[0] as RedisMachine).primaryAddresses()).join();
      for (const machine of this.machines) if (!(await isHealthy(machine))) return false;
      return true;
    });
    return this.machines.find(({ address }) => address === primary) as RedisMachine;
  }

  /** Waits until each remaining machine resolves a single primary that differs from `old`. */
  async hasMovedFrom(old: RedisMachine): Promise<void> {
    for (const other of this.othersThan(old)) {
      await slowly("there is another primary", async () => {
        const addresses = await other.primaryAddresses();
        return addresses.length === 1 && addresses[0] !== old.address;
      });
    }
  }

  /** Adds a value to the set `marks` from `client`, retrying until a replica confirms the write. */
  mark(client: RedisMachine, value: string): Promise<void> {
    return slowly(`${value} is confirmed`, async () => {
      const [address] = await client.primaryAddresses();
      const commands = `printf 'sadd marks ${value}\\nset tick 1\\nwait 1 1000\\n'`;
      const script = `${commands} | timeout 5 redis-cli -h ${address} || true`;
      return address !== undefined && /^[01]\nOK\n[12]\n$/.test(await client.shell(script));
    });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.machines.map((machine) => machine.crash()));
    await this.network[Symbol.asyncDispose]();
  }
}

/**
 * Polls until the condition holds, for up to `FAILOVER_MS`. The polling interval is long (300 ms)
 * because each poll spawns processes.
 */
export async function slowly(what: string, condition: () => Promise<boolean>): Promise<void> {
  const deadlineMs = performance.now() + FAILOVER_MS;
  while (!(await condition())) {
    if (performance.now() > deadlineMs) throw new Error(`never happened: ${what}`);
    await new Promise((resolve) => setTimeout(resolve, 300));
  }
}
