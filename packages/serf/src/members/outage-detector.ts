/**
 * Detects a network outage from many simultaneous suspicions, so that flap damping can ignore the
 * resulting failures.
 *
 * This complements `partition-detector.ts`, which counts failures and therefore misses a partition
 * that heals before many members are declared dead.
 */
import { gracePeriodMs } from "../core/grace-period.ts";
import type { SerfContext } from "../serf-context.ts";

/** The fraction of peers that must be suspected simultaneously to declare an outage. */
const OUTAGE_SHARE = 1 / 5;
/** The minimum number of suspected peers for an outage, regardless of cluster size. */
const OUTAGE_MEMBERS = 3;
/** How long an outage is assumed to last, in probe intervals. */
const OUTAGE_PROBES = 20;

/** Tracks the current suspicions, and assumes an outage when many peers are suspected at once. */
export class OutageDetector {
  readonly #context: SerfContext;
  /** The time at which each current suspicion was observed locally, by member name. */
  readonly #suspects = new Map<string, number>();
  #untilMs = -Infinity;

  constructor(context: SerfContext) {
    this.#context = context;
  }

  beginSuspicion(name: string): void {
    const { nowMs, options, registry } = this.#context;
    const { size } = this.#suspects.set(name, nowMs);
    if (size >= Math.max(OUTAGE_MEMBERS, OUTAGE_SHARE * (registry.presentCount - 1))) {
      this.#untilMs = nowMs + gracePeriodMs(OUTAGE_PROBES, options.swim);
    }
  }

  /**
   * Ends a suspicion and returns its duration in milliseconds, or `undefined` if its start was not
   * observed.
   */
  endSuspicion(name: string): number | undefined {
    const sinceMs = this.#suspects.get(name);
    this.#suspects.delete(name);
    return sinceMs === undefined ? undefined : this.#context.nowMs - sinceMs;
  }

  isOutage(nowMs: number): boolean {
    return nowMs < this.#untilMs;
  }
}
