import type { SwimOptions } from "@x/swim";
import { profileTiming } from "@x/swim/core/internal";

/**
 * Converts a grace period from probe intervals to milliseconds.
 *
 * The period grows when failure detection is tuned to be slower, because it must outlast a
 * suspicion. It does not shrink with faster settings: outages last just as long, and other members
 * may still use the profile's defaults.
 */
export function gracePeriodMs(intervalCount: number, options: SwimOptions): number {
  const defaults = profileTiming(options.profile);
  const slowdown = Math.max(1, options.suspicionMultiplier / defaults.suspicionMultiplier);
  return intervalCount * Math.max(defaults.probeIntervalMs, slowdown * options.probeIntervalMs);
}
