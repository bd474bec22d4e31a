/**
 * Checks failure detector accuracy: a running, reachable member is never considered dead or unknown
 * for longer than `recoveryBoundMs`, and never considers itself dead.
 */
import type { Checker } from "@x/simulator";
import type { Swim, SwimOptions } from "@x/swim";
import type { GroundTruth } from "../../harness/ground-truth.ts";
import { recoveryBoundMs } from "./convergence-bounds.ts";

export function detectionAccuracy(truth: GroundTruth, options: SwimOptions): Checker<Swim> {
  return {
    name: "the living are spared",
    observe({ name, core, nowMs }) {
      const { state } = core.localMember;
      if (state !== "alive" && !(core.isLeaving && state === "left")) {
        return `${name} believes itself ${state}`;
      }
      const stableSinceMs = truth.calmSinceMs(nowMs);
      const boundMs = recoveryBoundMs(truth.longestTroubleMs, options);
      const startedMs = truth.runningSinceMs(name) ?? nowMs;
      const observingSinceMs = Math.max(stableSinceMs, startedMs);
      if (nowMs - observingSinceMs <= boundMs) return undefined;
      for (const other of truth.names) {
        const sinceMs = Math.max(observingSinceMs, truth.runningSinceMs(other) ?? nowMs);
        if (nowMs - sinceMs <= boundMs) continue;
        const belief = core.member(other)?.state ?? "unknown";
        if (belief !== "dead" && belief !== "unknown") continue;
        return `${name} holds ${other} ${belief}, reachable since ${sinceMs} ms (bound ${boundMs})`;
      }
      return undefined;
    },
  };
}
