/** Measures the time until a user event has reached every member. */
import { allHeard, type BenchCluster } from "../bench-cluster.ts";
import { PROPAGATION_TIMEOUT_MS } from "../metric-definitions.ts";

export const PAYLOAD_BYTES = 32;
const PAYLOAD = new Uint8Array(PAYLOAD_BYTES).fill(0x78);

/** Sends one event. `index` selects the sender in round-robin order. */
export function sendEvent(
  cluster: BenchCluster,
  index: number,
  name: string,
  payload: Uint8Array = PAYLOAD,
): Promise<void> {
  return cluster.memberAt(index).client.userEvent(name, payload, { coalesce: false });
}

/**
 * Prepares to measure event latency by subscribing to user events on all members. The subscriptions
 * increase the agents' CPU usage.
 *
 * @returns a function that sends an event and resolves to the milliseconds until every member has
 *   received it.
 */
export async function startEventClock(cluster: BenchCluster): Promise<() => Promise<number>> {
  const waiting = new Map<string, (member: number) => void>();
  await cluster.watchEvents("user", (member, event) => {
    if (event.kind === "user") waiting.get(event.name)?.(member);
  });
  return async () => {
    const index = waiting.size;
    const { heard, lastMs } = allHeard(cluster.members.length, PROPAGATION_TIMEOUT_MS);
    waiting.set(`timed-${index}`, heard);
    await sendEvent(cluster, index, `timed-${index}`);
    return lastMs;
  };
}
