/**
 * The tombstones of pruned members, which users never see.
 *
 * Every state lists them, so that a prune also reaches the members that were away. Only a member that has erased
 * the name itself keeps one. If those that merely read a state did too, newcomers would hand it on for ever.
 *
 * Deviation: in the reference a prune leaves no trace, and whoever has missed it keeps the member for a day.
 */
import { setBounded } from "../core/bounded-map.ts";
import type { LamportTime } from "../serf-event.ts";
import { pushPullStateLimits } from "../wire/push-pull-codec.ts";

interface Tombstone {
  readonly lamportTime: LamportTime;
  readonly atMs: number;
}

/** The latest prunes, as many as a state may list. */
export class PrunedMembers {
  readonly #byName = new Map<string, Tombstone>();

  has(name: string): boolean {
    return this.#byName.has(name);
  }

  add(name: string, lamportTime: LamportTime, nowMs: number): void {
    setBounded(this.#byName, name, { lamportTime, atMs: nowMs }, pushPullStateLimits.prunedCount);
  }

  /** The member is back. */
  delete(name: string): void {
    this.#byName.delete(name);
  }

  /** The Lamport time of each prune, by name; `undefined` if there is none. */
  times(): ReadonlyMap<string, LamportTime> | undefined {
    if (this.#byName.size === 0) return undefined;
    return new Map([...this.#byName].map(([name, { lamportTime }]) => [name, lamportTime]));
  }

  /** Removes those of more than `timeoutMs` ago. */
  expire(nowMs: number, timeoutMs: number): void {
    for (const [name, { atMs }] of this.#byName) {
      if (nowMs - atMs > timeoutMs) this.#byName.delete(name);
    }
  }
}
