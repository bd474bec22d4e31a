/**
 * The members that the snapshot knew, and of which this member has not heard since its start.
 *
 * A member that fails while this one is down never enters its table, since the others pass on only
 * living members. Without this list, the cluster would look complete.
 *
 * Deviation: the reference says nothing about such members, and keeps them in its snapshot for ever.
 */
import type { Endpoint, JoinTarget } from "@x/swim";
import type { TimerTable } from "@x/swim/core/internal";

/** A member that was known before the start, and has not been heard of since. */
export interface MissingMember {
  readonly name: string;
  /** `ip:port`, as in the snapshot. */
  readonly address: string;
}

/** A member of the snapshot, with its address as a join takes it. */
export interface KnownMember extends MissingMember {
  readonly target: JoinTarget;
}

/** What the list needs of the context that holds it. */
interface Holder {
  readonly nowMs: number;
  readonly options: { readonly reconnectTimeoutMs: number };
  readonly timers: TimerTable;
  readonly snapshot: { recordGone(name: string): void } | undefined;
}

/**
 * A member stops being missing when it is back, has left, or `reconnectTimeoutMs` after the first
 * exchange. An agent stores a clock for each, and gives it up earlier.
 */
export class MissingMembers {
  readonly #context: Holder;
  readonly #byName = new Map<string, KnownMember>();

  constructor(context: Holder) {
    this.#context = context;
  }

  start(members: readonly KnownMember[]): void {
    for (const member of members) this.#byName.set(member.name, member);
  }

  /** Until this member has heard from its cluster, it may be the one that is cut off. */
  noteFirstExchange(): void {
    const { nowMs, options, timers } = this.#context;
    if (this.#byName.size === 0) return;
    timers.set(nowMs + options.reconnectTimeoutMs, () => {
      for (const name of this.#byName.keys()) this.giveUp(name);
    });
  }

  has(name: string): boolean {
    return this.#byName.has(name);
  }

  endpointOf(name: string): Endpoint | undefined {
    return this.#byName.get(name)?.target.endpoint;
  }

  list(): readonly MissingMember[] {
    // Old snapshots may have an address without a name, which can never be recognised.
    const named = [...this.#byName.values()].filter(({ name }) => name !== "");
    return named.map(({ name, address }) => ({ name, address }));
  }

  /** The member is in the table again. */
  noteFound(name: string): void {
    this.#byName.delete(name);
  }

  /** The member will not come back, so the next start must not miss it either. */
  giveUp(name: string): void {
    if (this.#byName.delete(name)) this.#context.snapshot?.recordGone(name);
  }
}
