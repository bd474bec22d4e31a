/** Measures how fast news of each kind reaches all members. */
import { referenceProgram } from "../../../interop/src/programs.ts";
import { allHeard, BenchCluster, NotHeardError } from "../bench-cluster.ts";
import { wait, type Measurement } from "./measurement.ts";

const encoder = new TextEncoder();
/** The first news runs code for the first time, so it is not counted, for either program. */
const warmUpCount = 3;
/**
 * If a member does not have the news after this time, this time is counted, and the case is also
 * counted separately.
 */
const lostAfterMs = 20_000;

/** How many members, and how much news of each kind; by default none. */
export interface SpreadSize {
  readonly memberCount: number;
  readonly events: number;
  readonly queries?: number;
  readonly tagUpdates?: number;
}

export function spread(size: SpreadSize): Measurement {
  const { memberCount, events, queries = 0, tagUpdates = 0 } = size;
  const of = `, ${memberCount} members`;
  return {
    name: `spread-${memberCount}`,
    runs: 1,
    async measure(program, flags) {
      const cluster = await BenchCluster.start({ program, memberCount, flags });
      try {
        await wait(5_000);
        const eventTimes = await userEvents(cluster, events);
        const queryTimes = queries === 0 ? [] : await allQueries(cluster, queries);
        const tagTimes = tagUpdates === 0 ? [] : await allTagUpdates(cluster, tagUpdates);
        const lost = [...eventTimes, ...queryTimes, ...tagTimes].filter((ms) => ms >= lostAfterMs);
        return {
          [`user event to all${of}, ms`]: eventTimes,
          ...(queries > 0 && { [`query, all acks${of}, ms`]: queryTimes }),
          ...(tagUpdates > 0 && { [`tag update to all${of}, ms`]: tagTimes }),
          [`of these not with all within 20 s${of}`]: [lost.length],
        };
      } finally {
        await cluster.close();
      }
    },
  };
}

/** Half of the members are the reference's in any case. The others send the events. */
export const mixedSpread: Measurement = {
  name: "mixed-16",
  runs: 1,
  async measure(program, flags) {
    const memberCount = 16;
    const mixedWith = referenceProgram() ?? program;
    const cluster = await BenchCluster.start({ program, mixedWith, memberCount, flags });
    try {
      // In two rounds of probes each member pings each other. That shows which program it runs.
      await wait(2 * memberCount * 1_000);
      const times = await userEvents(cluster, 60, 2);
      return { "user event to all, 16 members, half of them the reference's, ms": times };
    } finally {
      await cluster.close();
    }
  },
};

/**
 * Sends events one after the other.
 *
 * @param senderStep - 1 if all members take turns, 2 if every second one does.
 * @returns for each the milliseconds until the last member has it.
 */
async function userEvents(cluster: BenchCluster, count: number, senderStep = 1): Promise<number[]> {
  let heard: (index: number, name: string) => void = () => {};
  const stop = await cluster.watchEvents("user", (index, event) => {
    if (event.kind === "user") heard(index, event.name);
  });
  const times: number[] = [];
  for (let index = -warmUpCount; index < count; index += 1) {
    const name = `bench-${index}`;
    const sender = cluster.memberAt(index * senderStep);
    const all = allHeard(cluster.members.length, performance.now(), lostAfterMs);
    heard = (member, event) => {
      if (event === name) all.heard(member);
    };
    await sender.client.userEvent(name, encoder.encode("payload"));
    const ms = await orLost(all.last);
    if (index >= 0) times.push(ms);
    // The next event must not share packets with this one.
    await wait(50);
  }
  stop();
  return times;
}

async function orLost(last: Promise<number>): Promise<number> {
  try {
    return await last;
  } catch (error) {
    if (!(error instanceof NotHeardError)) throw error;
    return lostAfterMs;
  }
}

async function allQueries(cluster: BenchCluster, count: number): Promise<number[]> {
  const times: number[] = [];
  for (let index = -warmUpCount; index < count; index += 1) {
    const ms = await allAcked(cluster, index);
    if (index >= 0) times.push(ms);
    await wait(50);
  }
  return times;
}

async function allAcked(cluster: BenchCluster, index: number): Promise<number> {
  const { client } = cluster.memberAt(index);
  const startMs = performance.now();
  const stop = new AbortController();
  const question = { name: "bench", ack: true, timeoutMs: lostAfterMs };
  const acked = new Set<string>();
  try {
    for await (const answer of client.query(question, { signal: stop.signal })) {
      acked.add(answer.from);
      if (acked.size === cluster.members.length) return performance.now() - startMs;
    }
  } finally {
    stop.abort();
  }
  return lostAfterMs;
}

async function allTagUpdates(cluster: BenchCluster, count: number): Promise<number[]> {
  let heard: (index: number, line: string) => void = () => {};
  const stop = await cluster.watchLog((index, line) => heard(index, line));
  const times: number[] = [];
  for (let index = -warmUpCount; index < count; index += 1) {
    const who = cluster.memberAt(index);
    await wait(500);
    const all = allHeard(cluster.members.length, performance.now(), lostAfterMs);
    const mark = `EventMemberUpdate: ${who.agent.node}`;
    heard = (member, line) => {
      if (line.endsWith(mark)) all.heard(member);
    };
    const updated = who.client.updateTags({ set: { round: String(index) } });
    const ms = await orLost(all.last);
    await updated;
    if (index >= 0) times.push(ms);
  }
  stop();
  return times;
}
