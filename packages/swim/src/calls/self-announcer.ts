/**
 * Announces a leave or new metadata of this member, and waits until the news was sent often enough.
 *
 * How often is set by the retransmit limit. This does not prove that all members have received it.
 *
 * Deviation: the wait also ends when the last other member goes. The reference waits until its time is over.
 *
 * Source: behaviour specification §3.6, §10.
 */
import type { CoreContext } from "../core-context.ts";
import type { Membership } from "../claims/membership.ts";
import { describeSelf } from "../members/self-description.ts";

/** Called when news was sent often enough, or not in time. */
export type AnnouncementSettled = (outcome: { readonly timedOut: boolean }) => void;

/** Makes announcements that a caller waits for. */
export class SelfAnnouncer {
  readonly #context: CoreContext;
  readonly #membership: Membership;
  /** For each announcement that a caller still waits for, what ends the wait. */
  readonly #waits = new Set<() => void>();

  constructor(context: CoreContext, membership: Membership) {
    this.#context = context;
    this.#membership = membership;
  }

  /** Announces the leave before all other news. A second call settles at once. `timeoutMs` 0 = no limit. */
  leave(timeoutMs: number, nowMs: number, settled: AnnouncementSettled): void {
    if (this.#membership.isLeaving) return settled({ timedOut: false });
    this.#announce(timeoutMs, nowMs, settled, (finished) =>
      this.#membership.announceLeave(nowMs, finished),
    );
  }

  /** Announces new metadata. After a leave it is kept for the next join. */
  updateMeta(
    meta: Uint8Array,
    timeoutMs: number,
    nowMs: number,
    settled: AnnouncementSettled,
  ): void {
    const { options, table } = this.#context;
    const self = table.find(options.name);
    if (this.#membership.isLeaving && self !== undefined) {
      table.setDescription(self, describeSelf(options, meta));
      return settled({ timedOut: false });
    }
    this.#announce(timeoutMs, nowMs, settled, (finished) =>
      this.#membership.announceSelf(meta, nowMs, finished),
    );
  }

  /** A member has died or left. Without other live members, nobody need hear the news. */
  handleDeparture(): void {
    if (this.#isAlone) for (const finished of Array.from(this.#waits)) finished();
  }

  get #isAlone(): boolean {
    return this.#context.table.liveCount <= (this.#membership.isLeaving ? 0 : 1);
  }

  #announce(
    timeoutMs: number,
    nowMs: number,
    settled: AnnouncementSettled,
    announce: (finished: () => void) => void,
  ): void {
    const dueMs = timeoutMs > 0 ? nowMs + timeoutMs : Infinity;
    const finished = this.#context.timers.waitFor(dueMs, (timedOut) => {
      this.#waits.delete(finished);
      settled({ timedOut });
    });
    this.#waits.add(finished);
    announce(finished);
    if (this.#isAlone) finished();
  }
}
