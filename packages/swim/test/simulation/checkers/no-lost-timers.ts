/**
 * Checks that no core loses a timer. Each core must keep sending datagrams, and its next deadline
 * must be at most one probe interval away. The shorter gossip interval cannot serve as that bound,
 * because gossip rounds pause while there is nothing to send.
 */
import type { Checker } from "@x/simulator";
import type { Swim, SwimOptions } from "@x/swim";
import type { GroundTruth } from "../../harness/ground-truth.ts";

/** The interval at which each member's sent datagram count is sampled. */
const SAMPLE_MS = 2_000;
/** The tolerance for floating-point rounding errors when checking a core's next deadline. */
const TOLERANCE_MS = 0.001;

interface Sample {
  readonly atMs: number;
  readonly sentCount: number;
  /**
   * The time of the last sample that found no unexpected silence. Silence is expected if the member
   * has no peers, or during an outage.
   */
  readonly sentMs: number;
}

/**
 * Creates the checker for lost timers.
 *
 * @param sentCount - Returns how many datagrams a member has sent.
 */
export function noLostTimers(
  truth: GroundTruth,
  options: SwimOptions,
  sentCount: (name: string) => number,
): Checker<Swim> {
  const { awarenessMaxMultiplier, probeIntervalMs } = options;
  const silenceMs = (awarenessMaxMultiplier + 2) * probeIntervalMs + SAMPLE_MS;
  const samples = new WeakMap<Swim, Sample>();
  return {
    name: "timers are kept",
    observe({ name, core, nowMs }) {
      const waitMs = core.nextDeadlineMs() - nowMs;
      const isLocalTime = truth.hasDrifted;
      if (!isLocalTime && !(waitMs <= probeIntervalMs + TOLERANCE_MS)) {
        return `${name} wants to be woken in ${waitMs} ms only`;
      }
      const last = samples.get(core);
      if (last !== undefined && nowMs - last.atMs < SAMPLE_MS) return undefined;
      const sent = sentCount(name);
      const shouldBeSending =
        core.memberCount > 1 && truth.calmSinceMs(nowMs) < (last?.atMs ?? nowMs);
      const isSilent = last !== undefined && shouldBeSending && last.sentCount === sent;
      const sentMs = isSilent ? last.sentMs : nowMs;
      samples.set(core, { atMs: nowMs, sentCount: sent, sentMs });
      if (nowMs - sentMs <= silenceMs) return undefined;
      return `${name} has sent nothing since ${sentMs} ms`;
    },
  };
}
