/** Measures the share of a stream of 100-byte events that reaches all four members. */
import { BenchCluster } from "../bench-cluster.ts";
import { wait, type Measurement } from "./measurement.ts";

const EVENTS_PER_SECOND = 300;
/** The wait after the cluster has formed, so that gossip about the joins can finish. */
const SETTLE_MS = 2_000;
const SENDING_S = 5;
/**
 * Once no event has been delivered for this long, any events that are still missing count as lost.
 * It exceeds the push/pull interval, because HashiCorp Serf recovers events by push/pull.
 */
const QUIET_MS = 35_000;
/**
 * The maximum number of concurrent `userEvent` calls. The RPC client limits the number of pending
 * requests.
 */
const MAX_CONCURRENT_CALLS = 1_000;

export const eventDelivery: Measurement = {
  name: "delivery",
  runs: 3,
  // HashiCorp Serf delivers its last events about 45 s late.
  runSeconds: 3 * (SETTLE_MS / 1_000 + SENDING_S) + QUIET_MS / 1_000 + 45,
  measure: ({ program, scaled }) =>
    BenchCluster.during({ program, memberCount: 4 }, async (cluster) => {
      await wait(scaled(SETTLE_MS));
      const count = scaled(EVENTS_PER_SECOND * SENDING_S);
      const stream = { perSecond: EVENTS_PER_SECOND, count, quietMs: scaled(QUIET_MS) };
      const { reachedAllCount } = await streamEvents(cluster, stream);
      return { "delivered-at-300": [(100 * reachedAllCount) / count] };
    }),
};

interface EventStream {
  readonly perSecond: number;
  readonly count: number;
  /** The payload size of each event, in bytes. Default 100. */
  readonly payloadBytes?: number;
  /**
   * Index of the member that the fault affects. This member is excluded from the delivery results.
   */
  readonly victim?: number;
  /** Injects the fault. It is called once a fifth of the events have been sent. */
  readonly fault?: () => void;
  /** After all events have been sent, stop waiting for them once none has arrived for this long. */
  readonly quietMs: number;
}

interface StreamOutcome {
  /** The event numbers that each member except the victim received, in delivery order. */
  readonly received: readonly (readonly number[])[];
  readonly reachedAllCount: number;
  /** Time taken to send all events, including any delay from backpressure. */
  readonly sendingMs: number;
}

/** Sends numbered events from the first member, and waits for their delivery. */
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
    for (; sent < dueCount && calls.length < MAX_CONCURRENT_CALLS; sent += 1) {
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
