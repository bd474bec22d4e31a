/**
 * Crash recovery test: kills agents 200 times at random moments while user events flow. Each agent
 * must rejoin from its snapshot and must never deliver an event twice.
 *
 * Set `KILL_SEED` to choose different kill times.
 */
import { existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { connectRpc, type RpcClient } from "@x/agent/rpc-client";
import { freePort, until } from "@x/test-support";
import { afterAll, expect, it } from "vitest";
import { AgentGroup, AgentProcess } from "@x/test-support/agent-process";
import { waitForMemberLists } from "@x/test-support/agent-process";
import { ourProgram } from "@x/test-support/programs";

const ours = ourProgram();
const victimNames = ["victim-1", "victim-2", "victim-3", "victim-4"] as const;
const killsPerVictim = 50;
/**
 * The maximum random delay before a kill. It is short enough that many kills happen during startup.
 */
const maxUptimeMs = 1_600;
/**
 * The number of restarts between recovery checks. In a recovery check, the test waits for the agent
 * to recover before it kills the agent again.
 */
const verifyEvery = 5;
const eventPeriodMs = 150;

const seed = Number(process.env["KILL_SEED"] ?? 1);
const directory = mkdtempSync(join(tmpdir(), "kill-restart-"));
afterAll(() => rmSync(directory, { recursive: true, force: true }));

/** A seeded linear congruential generator of numbers in [0, 1). */
function randomNumbers(from: number): () => number {
  let state = from >>> 0;
  return () => {
    state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0;
    return state / 2 ** 32;
  };
}

/** Sends numbered events until `stop` is called. */
class EventFlow {
  readonly #client: RpcClient;
  readonly #running: Promise<void>;
  #isStopped = false;
  sentCount = 0;

  constructor(client: RpcClient) {
    this.#client = client;
    this.#running = this.#run();
  }

  async #run(): Promise<void> {
    while (!this.#isStopped) {
      const number = this.sentCount + 1;
      await this.#client.userEvent("tick", Buffer.from(String(number)));
      this.sentCount = number;
      await new Promise((resolve) => setTimeout(resolve, eventPeriodMs));
    }
  }

  stop(): Promise<void> {
    this.#isStopped = true;
    return this.#running;
  }
}

/** A member that is repeatedly killed and restarted. */
class Victim {
  readonly name: string;
  readonly #ports: { readonly bindPort: number; readonly rpcPort: number };
  readonly #receivedFile: string;
  #agent: AgentProcess | undefined;
  killCount = 0;

  constructor(name: string, ports: { readonly bindPort: number; readonly rpcPort: number }) {
    this.name = name;
    this.#ports = ports;
    this.#receivedFile = join(directory, `${name}.heard`);
  }

  async start(flags: readonly string[] = []): Promise<AgentProcess> {
    this.#agent = await AgentProcess.launch(ours, {
      node: this.name,
      ...this.#ports,
      flags: [
        "-profile=local",
        `-snapshot=${join(directory, `${this.name}.snapshot`)}`,
        `-event-handler=user:tick=cat >> ${this.#receivedFile}`,
        ...flags,
      ],
    });
    return this.#agent;
  }

  /** Returns the event numbers that the handler has received, in order. */
  heard(): number[] {
    if (!existsSync(this.#receivedFile)) return [];
    return readFileSync(this.#receivedFile, "utf8").split("\n").slice(0, -1).map(Number);
  }

  /** Waits until the agent delivers a new event and lists the stable members as alive. */
  async waitForRecovery(flow: EventFlow, stable: readonly string[]): Promise<void> {
    const agent = this.#agent;
    if (agent === undefined) throw new Error(`${this.name} has not been started`);
    const sent = flow.sentCount;
    await agent.sees("Log data will now stream in");
    await until(`${this.name} hears again`, () => this.heard().some((number) => number > sent));
    await using client = await connectRpc({ address: agent.rpc });
    await until(`${this.name} lists ${stable}`, async () => {
      const members = await client.members();
      const alive = members.filter(({ status }) => status === "alive").map(({ name }) => name);
      return stable.every((name) => alive.includes(name));
    });
  }

  async kill(): Promise<void> {
    if (this.#agent?.exitCode !== undefined) {
      throw new Error(`${this.name} ended by itself:\n${this.#agent.output}`);
    }
    await this.#agent?.kill();
    this.killCount += 1;
  }

  async end(): Promise<void> {
    await this.#agent?.kill();
  }
}

async function crashLoop(
  victim: Victim,
  flow: EventFlow,
  stable: readonly string[],
  random: () => number,
): Promise<void> {
  while (victim.killCount < killsPerVictim) {
    await victim.start();
    if (victim.killCount % verifyEvery === 0) await victim.waitForRecovery(flow, stable);
    const uptimeMs = random() * maxUptimeMs;
    await new Promise((resolve) => setTimeout(resolve, uptimeMs));
    await victim.kill();
  }
}

function countsAbove(numbers: readonly number[], most: number): [number, number][] {
  const counts = new Map<number, number>();
  for (const number of numbers) counts.set(number, (counts.get(number) ?? 0) + 1);
  return [...counts].filter(([, count]) => count > most);
}

it(`agents rejoin after each of 200 kills and deliver no event twice (seed ${seed})`, async () => {
  const group = new AgentGroup();
  const victims: Victim[] = [];
  let flow: EventFlow | undefined;
  try {
    const first = await group.start(ours, { node: "stable-1", flags: ["-profile=local"] });
    const joining = ["-profile=local", `-join=${first.bind}`];
    const second = await group.start(ours, { node: "stable-2", flags: joining });
    const stable = [first.node, second.node];
    await using client = await connectRpc({ address: second.rpc });
    flow = new EventFlow(client);
    for (const name of victimNames) {
      const ports = { bindPort: await freePort(), rpcPort: await freePort() };
      const victim = new Victim(name, ports);
      victims.push(victim);
      await victim.start([`-join=${first.bind}`]);
    }
    const running = flow;
    await Promise.all(victims.map((victim) => victim.waitForRecovery(running, stable)));
    // After this first kill, the victims restart without `-join` and must rely on their snapshots.
    await Promise.all(victims.map((victim) => victim.kill()));

    await Promise.all(
      victims.map((victim, index) =>
        crashLoop(victim, running, stable, randomNumbers(seed + index)),
      ),
    );

    await Promise.all(victims.map((victim) => victim.start()));
    await Promise.all(victims.map((victim) => victim.waitForRecovery(running, stable)));
    const everybody = [...stable, ...victimNames].map((name) => [name, "alive"] as const);
    await waitForMemberLists([first, second], Object.fromEntries(everybody));
    await flow.stop();
    for (const victim of victims) {
      expect(victim.killCount).toBe(killsPerVictim);
      expect(countsAbove(victim.heard(), 1), `${victim.name} heard twice`).toEqual([]);
      expect(victim.heard().length).toBeGreaterThan(killsPerVictim / verifyEvery);
    }
  } finally {
    await flow?.stop().catch(() => undefined);
    await Promise.all(victims.map((victim) => victim.end()));
    await group.close();
  }
}, 400_000);
