/**
 * Upper bounds on how long membership may take to converge once the network is healthy.
 *
 * Source: behaviour specification §4 to §8 for the timings. The formulas are derived here.
 */
import type { SwimOptions } from "@x/swim";
import { suspicionBounds } from "../../../src/claims/suspicion.ts";

/** Gossip rounds needed to reach every member of a small cluster, allowing for packet loss. */
const SPREAD_ROUNDS = 30;

/**
 * Returns the time within which every member must consider a crashed member dead or left.
 *
 * Round-robin probing reaches a member within `2n − 1` probes, because the member may be first in
 * one cycle and last in the next. Each probe of a dead member can take up to
 * `awarenessMaxMultiplier` intervals. The bound adds the maximum suspicion timeout and the time
 * needed to gossip the result.
 */
export function detectionBoundMs(
  memberCount: number,
  deadCount: number,
  options: SwimOptions,
): number {
  const { awarenessMaxMultiplier, gossipIntervalMs, probeIntervalMs } = options;
  const probeCycleMs = (2 * memberCount - 1) * probeIntervalMs;
  const slowMs = deadCount * awarenessMaxMultiplier * probeIntervalMs;
  const { maxMs } = suspicionBounds(memberCount, options);
  return probeCycleMs + slowMs + maxMs + SPREAD_ROUNDS * gossipIntervalMs;
}

/**
 * Returns the time within which all false positives must be corrected after an outage that lasted
 * `outageMs`.
 *
 * The bound allows time for suspicions to expire, for push/pulls to reach members that are
 * considered dead, and for reconnecting to reaped members. Reconnection uses exponential backoff,
 * whose delay is at most twice the time for which the member was unreachable.
 */
export function recoveryBoundMs(outageMs: number, options: SwimOptions): number {
  const { gossipToTheDeadMs, lostMemberRetryMs, pushPullIntervalMs, streamTimeoutMs } = options;
  return (
    gossipToTheDeadMs + lostMemberRetryMs + 2 * outageMs + 4 * pushPullIntervalMs + streamTimeoutMs
  );
}
