/** Invariant: a running member always has a timer due within one probe interval. */
import type { Checker } from "@x/simulator";
import type { Serf } from "@x/serf";

/** The margin by which a deadline may exceed the probe interval, for floating-point rounding. */
const TOLERANCE_MS = 0.001;

/**
 * Creates a checker that fails if a member's next deadline is more than one probe interval away.
 *
 * @param hasDrifted - returns whether clock drift was injected. Drift disables the check, because a
 *   member's deadlines are then not comparable with simulation time.
 */
export function noLostTimers(hasDrifted: () => boolean): Checker<Serf> {
  return {
    name: "timers are kept",
    observe({ name, core, nowMs }) {
      if (core.state === "shutdown" || hasDrifted()) return undefined;
      const waitMs = core.nextDeadlineMs() - nowMs;
      if (waitMs <= core.options.swim.probeIntervalMs + TOLERANCE_MS) return undefined;
      return `${name} wants to be woken in ${waitMs} ms only`;
    },
  };
}
