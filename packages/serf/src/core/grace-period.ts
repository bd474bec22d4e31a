import type { SwimOptions } from "@x/swim";
import { profileTiming } from "@x/swim/internal";

/**
 * Converts a grace period from a number of probe intervals to milliseconds.
 *
 * A grace period must outlast the suspicion of a member. It therefore grows if the options make
 * failure detection slower than the profile's defaults. Faster options do not shorten it, because
 * network outages last just as long, and other members may still use the defaults.
 */
export function gracePeriodMs(intervalCount: number, options: SwimOptions): number {
  const defaults = profileTiming(options.profile);
  const slowdown = Math.max(1, options.suspicionMultiplier / defaults.suspicionMultiplier);
  return intervalCount * Math.max(defaults.probeIntervalMs, slowdown * options.probeIntervalMs);
}
