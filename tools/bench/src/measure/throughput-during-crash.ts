/**
 * One of four members sends events of 100 bytes at a constant rate, and another one crashes meanwhile.
 * Measures how many events per second reach all three that stay. The figure is the best of several rates.
 */
import { BenchCluster } from "../bench-cluster.ts";
import { wait, type Measurement } from "./measurement.ts";

const RATES_PER_SECOND = [300, 1_000, 4_000];
const SENDING_S = 5;
/** If nothing new arrives for this time, the rest is lost. */
const QUIET_MS = 10_000;
/** A sender that has fallen behind catches up in steps, since the client limits its open calls. */
const CALLS_AT_ONCE = 1_000;

export const throughputDuringCrash: Measurement = {
  name: "through-crash",
  runs: 2,
  // HashiCorp's program loses events, and delivers others up to half a minute late.
  runSeconds: RATES_PER_SECOND.length * (2 * (2 + SENDING_S) + QUIET_MS / 1_000) + 40,
  async measure({ program, run, scaled }) {
    const rates: number[] = [];
    for (const [index, perSecond] of RATES_PER_SECOND.entries()) {
      // The member that crashes has another place in the ring each time.
      const victim = 1 + ((run + index) % 3);
      const outcome = await BenchCluster.during({ program, memberCount: 4 }, (cluster) =>
        streamEvents(cluster, {
          perSecond,
          count: scaled(perSecond * SENDING_S),
          victim,
          fault: () => cluster.memberAt(victim).agent.signal("SIGKILL"),
          quietMs: scaled(QUIET_MS),
        }),
      );
      rates.push((1_000 * outcome.reachedAllCount) / outcome.sendingMs);
    }
    return { "through-crash": [Math.max(...rates)] };
  },
};

export interface EventStream {
  readonly perSecond: number;
  readonly count: number;
  /** Default 100. */
  readonly payloadBytes?: number;
  /** The member that need not get the events. */
  readonly victim?: number;
  /** Called after a fifth of the events. */
  readonly fault?: () => void;
  /** How long to wait for the next event, after all were sent. */
  readonly quietMs: number;
}

export interface StreamOutcome {
  /** For each member but the victim, the numbers of its events in the order of delivery. */
  readonly received: readonly (readonly number[])[];
  readonly reachedAllCount: number;
  /** Longer than planned if the agent has slowed the sender. */
  readonly sendingMs: number;
}

/** The first member sends numbered events. Waits until the others have them. */
export async function streamEvents(
  cluster: BenchCluster,
  stream: EventStream,
): Promise<StreamOutcome> {
  const { count, fault, payloadBytes = 100, perSecond, victim } = stream;
  const all = cluster.members.map((): number[] => []);
  const received = all.filter((_, index) => index !== victim);
  let lastMs = 0;
  const stop = await cluster.watchEvents("user", (index, event) => {
    if (event.kind === "user") all[index]?.push(Number(event.name));
    lastMs = performance.now();
  });
  const payload = new Uint8Array(payloadBytes).fill(0x78);
  const startMs = performance.now();
  for (let sent = 0; sent < count; await wait(5)) {
    const dueCount = Math.min(count, ((performance.now() - startMs) / 1_000) * perSecond);
    const calls: Promise<void>[] = [];
    for (; sent < dueCount && calls.length < CALLS_AT_ONCE; sent += 1) {
      if (sent === Math.floor(count / 5)) fault?.();
      calls.push(cluster.first.client.userEvent(String(sent), payload, { coalesce: false }));
    }
    await Promise.all(calls);
  }
  const sendingMs = performance.now() - startMs;
  const sets = (): Set<number>[] => received.map((numbers) => new Set(numbers));
  while (sets().some(({ size }) => size < count) && performance.now() - lastMs < stream.quietMs) {
    await wait(100);
  }
  stop();
  const [first = [], ...others] = sets();
  const reachedAll = [...first].filter((number) => others.every((set) => set.has(number)));
  return { received, reachedAllCount: reachedAll.length, sendingMs };
}
