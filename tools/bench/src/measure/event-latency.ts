/** Sends user events, and measures when the last member has each. */
import { allHeard, type BenchCluster } from "../bench-cluster.ts";
import { NEWS_LIMIT_MS } from "../metric-definitions.ts";

const PAYLOAD = new Uint8Array(32).fill(0x78);

/** Sends one event. The members take turns as `index` grows. */
export function sendEvent(cluster: BenchCluster, index: number, name: string): Promise<void> {
  return cluster.memberAt(index).client.userEvent(name, PAYLOAD, { coalesce: false });
}

/**
 * Watches the events of all members from now on, which costs them some processor time.
 *
 * @returns a function that sends an event, and resolves to the milliseconds until all have it.
 */
export async function startEventClock(cluster: BenchCluster): Promise<() => Promise<number>> {
  const waiting = new Map<string, (member: number) => void>();
  await cluster.watchEvents("user", (member, event) => {
    if (event.kind === "user") waiting.get(event.name)?.(member);
  });
  return async () => {
    const index = waiting.size;
    const { heard, lastMs } = allHeard(cluster.members.length, NEWS_LIMIT_MS);
    waiting.set(`timed-${index}`, heard);
    await sendEvent(cluster, index, `timed-${index}`);
    return lastMs;
  };
}
