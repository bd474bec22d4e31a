/**
 * Removes failed and left members after their timeout. The counterpart in HashiCorp Serf is
 * `handleReap` in `serf.go`.
 *
 * Source: Serf specification §15.
 */
import type { IntentBuffer } from "./intent-buffer.ts";
import type { RegistryEntry } from "./member-registry.ts";
import type { Membership } from "./membership.ts";
import type { SerfContext } from "../serf-context.ts";

/** Removes expired membership state and recovers members that are stuck in `leaving`. */
export class Reaper {
  readonly #context: SerfContext;
  readonly #membership: Membership;
  readonly #intents: IntentBuffer;

  constructor(context: SerfContext, membership: Membership, intents: IntentBuffer) {
    this.#context = context;
    this.#membership = membership;
    this.#intents = intents;
  }

  /** Runs one cleanup pass. Must be called every `reapIntervalMs`. */
  reap(nowMs: number): void {
    const { registry, options } = this.#context;
    this.#reapList(registry.failed, options.reconnectTimeoutMs, nowMs);
    this.#reapList(registry.left, options.tombstoneTimeoutMs, nowMs);
    this.#membership.recoverStuckLeavers(nowMs);
    this.#membership.expireFlaps(nowMs);
    this.#membership.pruned.expire(nowMs, options.tombstoneTimeoutMs);
    this.#intents.expire(nowMs, options.recentIntentTimeoutMs);
  }

  #reapList(list: ReadonlySet<RegistryEntry>, timeoutMs: number, nowMs: number): void {
    const { reapTimeoutFor } = this.#context.options;
    const expired = [...list].filter((entry) => {
      // Never reap a member held by flap damping. SWIM already considers it alive, so no join event
      // would add it back.
      if (this.#membership.isHeld(entry.name)) return false;
      const memberTimeoutMs = reapTimeoutFor?.(entry.member, timeoutMs) ?? timeoutMs;
      return nowMs - entry.changedAtMs > memberTimeoutMs;
    });
    for (const entry of expired) this.#membership.erase(entry, nowMs, false);
  }
}
