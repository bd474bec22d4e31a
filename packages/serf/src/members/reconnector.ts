/**
 * Tries to reach failed members again, since they may have been cut off and not dead.
 *
 * The probability is chosen so that the whole cluster tries each failed member about once per
 * interval.
 *
 * Source: Serf specification §15.
 */
import { endpointText } from "../core/endpoint-text.ts";
import type { Membership } from "./membership.ts";
import type { SerfContext } from "../serf-context.ts";

/**
 * The probability that a member tries one failed member in one interval.
 *
 * @example
 * reconnectProbability({ failedCount: 2, presentCount: 10 }); // => 0.2
 */
export function reconnectProbability(counts: {
  readonly failedCount: number;
  readonly presentCount: number;
}): number {
  return counts.failedCount / Math.max(1, counts.presentCount);
}

/** Decides at random, once per interval, whether to try a failed member, and which one. */
export class Reconnector {
  readonly #context: SerfContext;
  readonly #membership: Membership;

  constructor(context: SerfContext, membership: Membership) {
    this.#context = context;
    this.#membership = membership;
  }

  /** One attempt. The owner calls it every `reconnectIntervalMs`. */
  attempt(nowMs: number): void {
    const { registry, state } = this.#context;
    const { presentCount } = registry;
    // A held member (`flap-damping.ts`) is reachable.
    const failed = [...registry.failed].filter(({ name }) => !this.#membership.isHeld(name));
    // A join would bring this member back into a cluster that it has just left.
    if (failed.length === 0 || state !== "alive") return;
    const probability = reconnectProbability({ failedCount: failed.length, presentCount });
    if (this.#context.random() > probability) return;
    const entry = failed[Math.floor(this.#context.random() * failed.length)];
    if (entry === undefined) return;
    const { name } = entry;
    const { endpoint } = entry.swimMember;
    this.#context.report({ kind: "reconnect-attempted", name, endpoint });
    const target = { name, endpoint, text: `${name}/${endpointText(endpoint)}` };
    this.#membership.joinAgain(target, nowMs, () =>
      this.#context.report({ kind: "reconnected", name, endpoint }),
    );
  }
}
