/** Scales the push/pull interval with the cluster size. Source: behaviour specification §8. */
import type { CoreContext } from "../core-context.ts";

/** The push/pull interval grows once the cluster exceeds this size. */
const SCALE_THRESHOLD_MEMBERS = 32;

/**
 * Returns the periodic push/pull interval for a cluster size. The interval is longer in large
 * clusters, to limit the traffic.
 *
 * @example
 * scaledPushPullMs(30_000, 33); // => 60_000
 */
export function scaledPushPullMs(intervalMs: number, memberCount: number): number {
  if (memberCount <= SCALE_THRESHOLD_MEMBERS) return intervalMs;
  return intervalMs * (Math.ceil(Math.log2(memberCount) - Math.log2(SCALE_THRESHOLD_MEMBERS)) + 1);
}

/** The periodic push/pull interval at the current cluster size, or 0 if it is disabled. */
export function pushPullIntervalMs({ options, table }: CoreContext): number {
  return scaledPushPullMs(options.pushPullIntervalMs, table.size);
}

/** Whether the cluster is small enough for the unscaled push/pull interval. */
export function isSmallCluster({ table }: CoreContext): boolean {
  return table.size <= SCALE_THRESHOLD_MEMBERS;
}
