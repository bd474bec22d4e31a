/** Finds the members whose acks take longer than the failure detector's probe timeout. */
import type { LateAcks } from "../facts/doctor-facts.ts";
import type { Prober, ProbeResult } from "./prober.ts";

const RETEST_TIMEOUT_MS = 2_000;

/**
 * Retests the members whose ack in `first` was late, because a brief pause of either process can
 * delay a single ack. Returns the members that were late both times.
 */
export async function findLateAcks(
  probe: Prober,
  first: ReadonlyMap<string, ProbeResult>,
  probeTimeoutMs: number,
): Promise<LateAcks> {
  const late = [...first].filter(([, { delayMs }]) => delayMs > probeTimeoutMs);
  const names = late.map(([name]) => name);
  const second = await probe(names, { path: "outward", timeoutsMs: [RETEST_TIMEOUT_MS] });
  const rttsMs = new Map<string, number>();
  for (const [name, { delayMs }] of late) {
    const rttMs = Math.min(delayMs, second.get(name)?.delayMs ?? 0);
    if (rttMs > probeTimeoutMs) rttsMs.set(name, rttMs);
  }
  return { probeTimeoutMs, rttsMs };
}
