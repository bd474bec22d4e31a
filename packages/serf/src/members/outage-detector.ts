/**
 * Notices an *outage*: many members are suspected at once, so the network is the cause of their failures.
 *
 * `partition-detector.ts` counts failures instead. It misses a partition that ends before many have failed.
 */
import { gracePeriodMs } from "../core/grace-period.ts";
import type { SerfContext } from "../serf-context.ts";

/** An outage begins when this share of the others are suspected at once, and at least this many. */
const OUTAGE_SHARE = 1 / 5;
const OUTAGE_MEMBERS = 3;
/** It lasts for this many probe intervals. */
const OUTAGE_PROBES = 20;

/** Counts the members that are suspected now. */
export class OutageDetector {
  readonly #context: SerfContext;
  /** When this member heard of each suspicion. */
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

  /** @returns for how long the member was suspected; `undefined` if this one had not heard of that. */
  endSuspicion(name: string): number | undefined {
    const sinceMs = this.#suspects.get(name);
    this.#suspects.delete(name);
    return sinceMs === undefined ? undefined : this.#context.nowMs - sinceMs;
  }

  isOutage(nowMs: number): boolean {
    return nowMs < this.#untilMs;
  }
}
