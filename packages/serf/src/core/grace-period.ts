import type { SwimOptions } from "@x/swim";
import { profileTiming } from "@x/swim/core/internal";

/**
 * Converts a grace period from probe intervals to milliseconds.
 *
 * If failure detection is tuned to be slower than the profile's defaults, the grace period grows,
 * because it must outlast a suspicion. Faster settings do not shorten the grace period, because
 * outages last just as long and other members may still use the defaults.
 */
export function gracePeriodMs(intervalCount: number, options: SwimOptions): number {
  const defaults = profileTiming(options.profile);
  const slowdown = Math.max(1, options.suspicionMultiplier / defaults.suspicionMultiplier);
  return intervalCount * Math.max(defaults.probeIntervalMs, slowdown * options.probeIntervalMs);
}
