/** Benchmark harness: a cluster of agent processes, with an RPC connection to each agent. */
import { connectRpc, type RpcClient, type RpcEvent } from "@x/agent/rpc-client";
import { until } from "@x/test-support";
import { AgentGroup, type AgentProcess } from "@x/test-support/agent-process";
import type { Program } from "@x/test-support/programs";
import { firstStartEnvironment } from "./code-cache.ts";

/** An agent process and an RPC client that is connected to it. */
interface BenchMember {
  readonly agent: AgentProcess;
  readonly client: RpcClient;
}

interface ClusterOptions {
  readonly program: Program;
  /** If set, odd-numbered members run this program instead of `program`. */
  readonly mixedWith?: Program;
  readonly memberCount: number;
  readonly flags?: readonly string[];
  /**
   * Set this when measuring the time to join. It disables join retries, which would distort the
   * measurement.
   */
  readonly isJoinTimed?: boolean;
  /** Whether every agent starts like a new installation, without a code cache. */
  readonly isFirstStart?: boolean;
}

const MAX_CONCURRENT_STARTS = 8;
/**
 * The maximum number of concurrent joins. With 100 at once on two cores, a join can hit its 10 s
 * timeout.
 */
const MAX_CONCURRENT_JOINS = 15;
/**
 * A member repeats its join if its member list is still incomplete this long after the initial
 * joins. Otherwise it might have to wait minutes for a periodic push/pull to fill in the list.
 */
const JOIN_RETRY_MS = 2_000;
const JOIN_TIMEOUT_MS = 120_000;

export class BenchCluster {
  readonly members: BenchMember[];
  readonly #group: AgentGroup;
  readonly #flags: readonly string[];
  /** Time from the first join until all members see each other, in milliseconds. */
  joinedMs = Number.NaN;

  private constructor(group: AgentGroup, members: BenchMember[], flags: readonly string[]) {
    this.#group = group;
    this.members = members;
    this.#flags = flags;
  }

  /** Starts the agents and joins them to the first agent, up to 15 at a time. */
  static async start(options: ClusterOptions): Promise<BenchCluster> {
    const group = new AgentGroup();
    try {
      const members: BenchMember[] = [];
      const { flags = [] } = options;
      for (let index = 0; index < options.memberCount; index += MAX_CONCURRENT_STARTS) {
        const names = Array.from(
          { length: Math.min(MAX_CONCURRENT_STARTS, options.memberCount - index) },
          (_, offset) => `m${index + offset}`,
        );
        members.push(
          ...(await Promise.all(
            names.map(async (node, offset) => {
              const other = (index + offset) % 2 === 1 ? options.mixedWith : undefined;
              const env = options.isFirstStart ? firstStartEnvironment() : {};
              const agent = await group.start(other ?? options.program, { node, flags, env });
              return { agent, client: await connectRpc({ address: agent.rpc }) };
            }),
          )),
        );
      }
      const cluster = new BenchCluster(group, members, flags);
      cluster.joinedMs = await cluster.#join(members.slice(1), options.isJoinTimed ?? false);
      return cluster;
    } catch (error) {
      await group.close();
      throw error;
    }
  }

  /** Starts a cluster, calls `use`, and then stops the agents. */
  static async during<Result>(
    options: ClusterOptions,
    use: (cluster: BenchCluster) => Promise<Result>,
  ): Promise<Result> {
    const cluster = await BenchCluster.start(options);
    try {
      return await use(cluster);
    } finally {
      await cluster.close();
    }
  }

  get first(): BenchMember {
    const [first] = this.members;
    if (first === undefined) throw new Error("the cluster is empty");
    return first;
  }

  /** Returns the member at `index`, wrapping around. Negative indexes count from the end. */
  memberAt(index: number): BenchMember {
    return this.members.at(index % this.members.length) ?? this.first;
  }

  /**
   * Kills an agent, restarts it with the same name and ports, and waits until the cluster has
   * converged.
   */
  async restart(member: BenchMember): Promise<void> {
    const { program, node, bindPort, rpcPort } = member.agent;
    await member.agent.kill();
    await member.client.close();
    const agent = await this.#group.start(program, { node, bindPort, rpcPort, flags: this.#flags });
    const restarted = { agent, client: await connectRpc({ address: agent.rpc }) };
    this.members[this.members.indexOf(member)] = restarted;
    await this.#join([restarted], false);
  }

  /**
   * Joins the given members to the first member, and waits for the cluster to converge.
   *
   * @returns the milliseconds until every member lists all members as alive.
   */
  async #join(joining: BenchMember[], isTimed: boolean): Promise<number> {
    const startMs = performance.now();
    const { length } = this.members;
    const join = ({ client }: BenchMember): Promise<unknown> => {
      const once = (): Promise<unknown> => client.join([this.first.agent.bind]);
      return isTimed ? once() : once().catch(once).catch(once);
    };
    while (joining.length > 0) await Promise.all(joining.splice(0, MAX_CONCURRENT_JOINS).map(join));
    const retryAtMs = isTimed ? Infinity : performance.now() + JOIN_RETRY_MS;
    // Poll only the members whose member list is still incomplete.
    const waiting = new Set(this.members);
    await until(
      "everybody sees everybody",
      async () => {
        for (const member of waiting) {
          const seen = await member.client.membersFiltered({ status: "alive" });
          if (seen.length < length) {
            if (performance.now() > retryAtMs) await join(member);
            return false;
          }
          waiting.delete(member);
        }
        return true;
      },
      JOIN_TIMEOUT_MS,
    );
    return performance.now() - startMs;
  }

  /**
   * Subscribes to the events that match `filter` on every member, and passes each to `onEvent`.
   *
   * @returns a function that unsubscribes.
   */
  async watchEvents(
    filter: string,
    onEvent: (memberIndex: number, event: RpcEvent) => void,
  ): Promise<() => void> {
    const stop = new AbortController();
    await Promise.all(
      this.members.map(async ({ client }, index) => {
        const events = client.events(filter, { signal: stop.signal, bufferLimit: 100_000 });
        await events.ready;
        void drain(events, (event) => onEvent(index, event));
      }),
    );
    return () => stop.abort();
  }

  /** Streams every member's log at level INFO, and passes each line to `onLine`. */
  async watchLog(onLine: (memberIndex: number, line: string) => void): Promise<() => void> {
    const stop = new AbortController();
    await Promise.all(
      this.members.map(async ({ client }, index) => {
        const lines = client.monitor("INFO", { signal: stop.signal });
        await lines.ready;
        void drain(lines, (line) => onLine(index, line));
      }),
    );
    return () => stop.abort();
  }

  /**
   * Calls `trigger`, and measures the time until `count` members have logged a line that matches
   * `line`. The logs are polled every millisecond.
   *
   * @returns the elapsed milliseconds, or `limitMs` on timeout.
   */
  async untilLogged(
    line: RegExp,
    count: number,
    limitMs: number,
    trigger: () => unknown,
  ): Promise<number> {
    const { heard, lastMs } = allHeard(count, limitMs);
    const logs = this.members.map(({ agent }) => ({ agent, from: agent.output.length }));
    const timer = setInterval(() => {
      for (const [index, { agent, from }] of logs.entries()) {
        if (line.test(agent.output.slice(from))) heard(index);
      }
    }, 1);
    try {
      const [, ms] = await Promise.all([trigger(), lastMs]);
      return ms;
    } finally {
      clearInterval(timer);
    }
  }

  async close(): Promise<void> {
    await Promise.all(this.members.map(({ client }) => client.close()));
    await this.#group.close();
  }
}

async function drain<Item>(
  items: AsyncIterable<Item>,
  onItem: (item: Item) => void,
): Promise<void> {
  try {
    for await (const item of items) onItem(item);
  } catch {
    // Expected when the caller unsubscribes or the measurement kills the agent.
  }
}

/**
 * Measures the time until `expectedCount` distinct members have received an update.
 *
 * Call `heard` when a member receives the update. `lastMs` resolves to the elapsed time, or to
 * `limitMs` on timeout.
 */
export function allHeard(
  expectedCount: number,
  limitMs: number,
): { readonly heard: (memberIndex: number) => void; readonly lastMs: Promise<number> } {
  const startMs = performance.now();
  const seen = new Set<number>();
  let resolve: (ms: number) => void = () => {};
  const lastMs = new Promise<number>((settle) => (resolve = settle));
  const timer = setTimeout(() => resolve(limitMs), limitMs);
  const heard = (index: number): void => {
    if (seen.add(index).size < expectedCount) return;
    clearTimeout(timer);
    resolve(performance.now() - startMs);
  };
  return { heard, lastMs };
}
