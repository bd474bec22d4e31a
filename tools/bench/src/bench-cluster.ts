/**
 * A cluster of real agents of one program, with an RPC connection to each.
 */
import { setMaxListeners } from "node:events";
import { connectRpc, type RpcClient, type RpcEvent } from "@x/agent/rpc-client";
import { AgentGroup, type AgentProcess, until } from "../../interop/src/agent-process.ts";
import type { Program } from "../../interop/src/programs.ts";
import { cpuMs } from "./process-figures.ts";

/** One agent and a connection to it. */
export interface BenchMember {
  readonly agent: AgentProcess;
  readonly client: RpcClient;
}

export interface ClusterOptions {
  readonly program: Program;
  /** If given, every second member runs this program instead: those with odd numbers. */
  readonly mixedWith?: Program;
  readonly memberCount: number;
  readonly profile?: "lan" | "local";
  readonly flags?: readonly string[];
  /** How long an operation may take, in milliseconds. */
  readonly patienceMs?: number;
}

const startsAtOnce = 8;
/** If a hundred Node processes join at once on two cores, the last ones may give up after 10 s. */
const JOINS_AT_ONCE = 40;
/** After the first of these groups, the members that are there need most of the processors. */
const LATER_JOINS_AT_ONCE = 15;

export class BenchCluster {
  readonly members: readonly BenchMember[];
  readonly #group: AgentGroup;
  readonly #patienceMs: number;
  /** Time from the first join until all members see each other, in milliseconds. */
  joinedMs = Number.NaN;
  #cpuBeforeJoinMs = Number.NaN;

  private constructor(group: AgentGroup, members: readonly BenchMember[], patienceMs: number) {
    this.#group = group;
    this.members = members;
    this.#patienceMs = patienceMs;
  }

  /** Starts the agents. All others join the first one, up to 40 at the same time. */
  static async start(options: ClusterOptions): Promise<BenchCluster> {
    const group = new AgentGroup();
    try {
      const members: BenchMember[] = [];
      const flags = [`-profile=${options.profile ?? "lan"}`, ...(options.flags ?? [])];
      for (let index = 0; index < options.memberCount; index += startsAtOnce) {
        const names = Array.from(
          { length: Math.min(startsAtOnce, options.memberCount - index) },
          (_, offset) => `m${index + offset}`,
        );
        members.push(
          ...(await Promise.all(
            names.map(async (node, offset) => {
              const other = (index + offset) % 2 === 1 ? options.mixedWith : undefined;
              const agent = await group.start(other ?? options.program, { node, flags });
              return { agent, client: await connectRpc({ address: agent.rpc }) };
            }),
          )),
        );
      }
      const cluster = new BenchCluster(group, members, options.patienceMs ?? 120_000);
      await cluster.#join();
      return cluster;
    } catch (error) {
      await group.close();
      throw error;
    }
  }

  get first(): BenchMember {
    const [first] = this.members;
    if (first === undefined) throw new Error("the cluster is empty");
    return first;
  }

  /** Counts in a circle; negative numbers count from the end. */
  memberAt(index: number): BenchMember {
    return this.members.at(index % this.members.length) ?? this.first;
  }

  /** Processor time of all members since the first join, in milliseconds. */
  get cpuSinceJoinMs(): number {
    return this.#cpuMs() - this.#cpuBeforeJoinMs;
  }

  #cpuMs(): number {
    return this.members.reduce((sum, { agent }) => sum + cpuMs(agent.pid), 0);
  }

  async #join(): Promise<void> {
    this.#cpuBeforeJoinMs = this.#cpuMs();
    const startMs = performance.now();
    const { length } = this.members;
    const joining = this.members.slice(1);
    for (let count = JOINS_AT_ONCE; joining.length > 0; count = LATER_JOINS_AT_ONCE) {
      const group = joining.splice(0, count);
      await Promise.all(group.map(({ client }) => client.join([this.first.agent.bind])));
    }
    // A member that has seen all others need not be asked again.
    const waiting = new Set(this.members);
    await until(
      "everybody sees everybody",
      async () => {
        for (const member of waiting) {
          const seen = await member.client.membersFiltered({ status: "alive" });
          if (seen.length < length) return false;
          waiting.delete(member);
        }
        return true;
      },
      this.#patienceMs,
    );
    this.joinedMs = performance.now() - startMs;
  }

  /**
   * Calls `heard` for every event of every member.
   *
   * @returns a function that stops this.
   */
  async watchEvents(
    filter: string,
    heard: (memberIndex: number, event: RpcEvent) => void,
  ): Promise<() => void> {
    const stop = new AbortController();
    setMaxListeners(0, stop.signal);
    await Promise.all(
      this.members.map(async ({ client }, index) => {
        const events = client.events(filter, { signal: stop.signal, bufferLimit: 100_000 });
        await events.ready;
        void drain(events, (event) => heard(index, event));
      }),
    );
    return () => stop.abort();
  }

  /** Calls `heard` for every log line of every member. */
  async watchLog(heard: (memberIndex: number, line: string) => void): Promise<() => void> {
    const stop = new AbortController();
    setMaxListeners(0, stop.signal);
    await Promise.all(
      this.members.map(async ({ client }, index) => {
        const lines = client.monitor("INFO", { signal: stop.signal });
        await lines.ready;
        void drain(lines, (line) => heard(index, line));
      }),
    );
    return () => stop.abort();
  }

  async close(): Promise<void> {
    await Promise.all(this.members.map(({ client }) => client.close()));
    await this.#group.close();
  }
}

async function drain<Item>(items: AsyncIterable<Item>, heard: (item: Item) => void): Promise<void> {
  try {
    for await (const item of items) heard(item);
  } catch {
    // The caller has stopped it, or the agent has ended as part of the measurement.
  }
}

/** Some members did not receive the news in time. */
export class NotHeardError extends Error {
  override readonly name = "NotHeardError";
}

/**
 * Waits until `expected` members have the news.
 *
 * @returns milliseconds from `startMs` to the last one.
 */
export function allHeard(
  expectedCount: number,
  startMs: number,
  patienceMs: number,
): { readonly heard: (memberIndex: number) => void; readonly last: Promise<number> } {
  const seen = new Set<number>();
  let resolve: (ms: number) => void = () => {};
  const last = new Promise<number>((settle, reject) => {
    const timer = setTimeout(
      () =>
        reject(new NotHeardError(`${seen.size} of ${expectedCount} heard it in ${patienceMs} ms`)),
      patienceMs,
    );
    resolve = (ms) => {
      clearTimeout(timer);
      settle(ms);
    };
  });
  return {
    heard: (index) => {
      seen.add(index);
      if (seen.size === expectedCount) resolve(performance.now() - startMs);
    },
    last,
  };
}
