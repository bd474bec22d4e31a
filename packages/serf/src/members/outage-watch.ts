/**
 * Notices an *outage*: many members are suspected at once, so the network is the cause of their failures.
 *
 * `partition-watch.ts` counts failures instead. It misses a partition that ends before many have failed.
 */
import type { SerfContext } from "../serf-context.ts";

/** An outage begins when this share of the others are suspected at once, and at least this many. */
const OUTAGE_SHARE = 1 / 5;
const OUTAGE_MEMBERS = 3;
/** It lasts for this many probe intervals. */
const OUTAGE_PROBES = 20;

/** Counts the members that are suspected now. */
export class OutageWatch {
  readonly #context: SerfContext;
  readonly #suspects = new Set<string>();
  #untilMs = -Infinity;

  constructor(context: SerfContext) {
    this.#context = context;
  }

  beginSuspicion(name: string): void {
    const { nowMs, options, registry } = this.#context;
    const { size } = this.#suspects.add(name);
    if (size >= Math.max(OUTAGE_MEMBERS, OUTAGE_SHARE * (registry.presentCount - 1))) {
      this.#untilMs = nowMs + OUTAGE_PROBES * options.swim.probeIntervalMs;
    }
  }

  endSuspicion(name: string): void {
    this.#suspects.delete(name);
  }

  isOutage(nowMs: number): boolean {
    return nowMs < this.#untilMs;
  }
}
