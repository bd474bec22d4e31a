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

/** How long a lone member still tries members that expired during its downtime, since its network may come up late. */
const START_GRACE_MS = 600_000;

/** A member that was known before the restart and has not been seen since. */
export interface MissingMember {
  readonly name: string;
  /** `ip:port`, as in the snapshot. */
  readonly address: string;
}

/** A member of the snapshot, with its address as a join takes it. */
export interface KnownMember extends MissingMember {
  readonly target: JoinTarget;
  /** Since when the member is known to be failed or missing; `undefined` if it was alive when last seen. */
  readonly absentSinceMs?: number | undefined;
}

/** What the list needs of the context that holds it. */
interface MissingMembersContext {
  readonly nowMs: number;
  readonly options: { readonly reconnectTimeoutMs: number };
  readonly timers: TimerTable;
  readonly snapshot:
    | { recordGone(name: string): void; recordAbsent(name: string): void }
    | undefined;
}

/**
 * A member stops being missing when it is back, has left, or has been absent for `reconnectTimeoutMs`. The
 * snapshot stores the start of each absence, so a restart does not renew the timeout.
 */
export class MissingMembers {
  readonly #context: MissingMembersContext;
  readonly #byName = new Map<string, KnownMember>();
  #startedMs = 0;

  constructor(context: MissingMembersContext) {
    this.#context = context;
  }

  start(members: readonly KnownMember[]): void {
    this.#startedMs = this.#context.nowMs;
    for (const member of members) this.#byName.set(member.name, member);
  }

  /** Starts the timeout of the members that were alive. Until now, this member may have been the partitioned one. */
  noteFirstExchange(): void {
    const { nowMs, options, snapshot, timers } = this.#context;
    for (const { name, absentSinceMs = nowMs } of this.#byName.values()) {
      snapshot?.recordAbsent(name);
      timers.set(Math.max(nowMs, absentSinceMs + options.reconnectTimeoutMs), () =>
        this.giveUp(name),
      );
    }
  }

  /** Expires the members that were already absent before the start. Call it only after each has been tried. */
  expireWhileAlone(): void {
    const { nowMs, options } = this.#context;
    const graceEndMs = this.#startedMs + Math.min(START_GRACE_MS, options.reconnectTimeoutMs);
    for (const { name, absentSinceMs = Infinity } of this.#byName.values()) {
      const expiresMs = absentSinceMs + options.reconnectTimeoutMs;
      if (nowMs >= (expiresMs > this.#startedMs ? expiresMs : graceEndMs)) this.giveUp(name);
    }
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
