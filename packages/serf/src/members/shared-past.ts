/**
 * Decides which of its remembered user events a member gives to another: those that came while it knew the other.
 *
 * So a member that was cut off catches up, but two clusters that become one do not run each other's old events.
 * Each member decides alone. Nobody has to notice the merger, and no message about it can come too late.
 *
 * The answer to a join has all recent events, since the member that joins may want a replay. That member decides
 * about them (`joins.ts`).
 *
 * Deviation: the reference gives its last 512 events to everybody, however old they are.
 */
import type { MemberRegistry } from "./member-registry.ts";

/** News of a member needs a moment to reach all others. An event of that moment counts as shared with it. */
export const MEETING_MS = 2_000;

/** See the head of this file. */
export class SharedPast {
  readonly #registry: MemberRegistry;
  #firstStateMs: number | undefined;

  constructor(registry: MemberRegistry) {
    this.#registry = registry;
  }

  /** Call it for each received state. The events in the first one may have any age, so they are given to nobody. */
  noteState(nowMs: number): void {
    if (this.#registry.size > 1) this.#firstStateMs ??= nowMs;
  }

  /**
   * A partner gets the events that this member has received after the returned moment.
   *
   * @param name - of the partner; `undefined` if it may be any of the members.
   */
  beginMs(name: string | undefined, nowMs: number): number {
    const registry = this.#registry;
    // What a member has sent before its first join was meant for the cluster that it joins.
    if (this.#firstStateMs === undefined) return -Infinity;
    const metMs = name === undefined ? registry.lastMetMs : (registry.find(name)?.metMs ?? nowMs);
    return Math.max(this.#firstStateMs, metMs - MEETING_MS);
  }
}
