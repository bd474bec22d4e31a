/**
 * Resolves and validates the failure detection settings.
 *
 * The agent is stricter than the libraries, because one member with aggressive timing can declare
 * healthy members failed for the whole cluster.
 */
import type { SwimProfile } from "@x/swim";
import { type DetectionTiming, profileTiming } from "@x/swim/core/internal";
import { exactDuration } from "@x/swim/formatting/internal";
import type { CompleteAgentConfig } from "./agent-config.ts";

/** The maximum is that of `@x/swim`. */
const INTERVAL_MS = { min: 200, max: 86_400_000 } as const;
/**
 * Below 3, a suspicion needs no confirmation from a second member. The maximum is that of
 * `@x/swim`.
 */
const MULTIPLIER = { min: 3, max: 1_000 } as const;
/** A member must be able to pause for this long without being declared failed. */
const TOLERATED_PAUSE_MS = 1_000;

/** The timing that the agent runs with: its settings, completed from its profile. */
export function detectionTiming(config: CompleteAgentConfig): DetectionTiming {
  const defaults = profileTiming(config.profile as SwimProfile);
  return {
    probeIntervalMs: config.probeIntervalMs || defaults.probeIntervalMs,
    probeTimeoutMs: config.probeTimeoutMs || config.probeIntervalMs / 2 || defaults.probeTimeoutMs,
    suspicionMultiplier: config.suspicionMultiplier || defaults.suspicionMultiplier,
  };
}

/** An error message for each invalid setting. The profile must be valid. */
export function detectionErrors(config: CompleteAgentConfig): Map<keyof DetectionTiming, string> {
  const { probeIntervalMs, suspicionMultiplier } = detectionTiming(config);
  const interval = exactDuration(probeIntervalMs);
  const errors = new Map<keyof DetectionTiming, string>();
  // Check only an explicit timeout, because the `wan` default exceeds half its probe interval.
  const timeoutMs = config.probeTimeoutMs;
  if (probeIntervalMs < INTERVAL_MS.min || probeIntervalMs > INTERVAL_MS.max) {
    errors.set(
      "probeIntervalMs",
      `Invalid probe interval: ${interval}. It must be between ${exactDuration(INTERVAL_MS.min)} and ${exactDuration(INTERVAL_MS.max)}`,
    );
  } else if (timeoutMs !== 0 && (timeoutMs < 1 || timeoutMs > probeIntervalMs / 2)) {
    errors.set(
      "probeTimeoutMs",
      `Invalid probe timeout: ${exactDuration(timeoutMs)}. It must be between 1ms and ${exactDuration(probeIntervalMs / 2)}, which is half the probe interval`,
    );
  }
  const neededMultiplier = Math.ceil(TOLERATED_PAUSE_MS / probeIntervalMs) - 1;
  if (suspicionMultiplier < MULTIPLIER.min || suspicionMultiplier > MULTIPLIER.max) {
    errors.set(
      "suspicionMultiplier",
      `Invalid suspicion multiplier: ${suspicionMultiplier}. It must be between ${MULTIPLIER.min} and ${MULTIPLIER.max}`,
    );
  } else if (suspicionMultiplier < neededMultiplier && !errors.has("probeIntervalMs")) {
    errors.set(
      "probeIntervalMs",
      `Invalid probe interval: ${interval} is too short with a suspicion_mult of ${suspicionMultiplier}, because probe_interval * (suspicion_mult + 1) must be at least ${exactDuration(TOLERATED_PAUSE_MS)}. Increase the interval, or set suspicion_mult to ${neededMultiplier}`,
    );
  }
  return errors;
}
