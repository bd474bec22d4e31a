/**
 * Reaps members: removes those that died or left long ago from the table.
 *
 * Only the incarnation stays (`tombstones.ts`). A member that was reaped after it died is called *lost*.
 * Reconnect attempts to lost members heal a partition. They stop after `lostMemberTimeoutMs`, because another
 * cluster may get the address.
 *
 * Deviation: the reference reaps at the end of a probe round. So it never reaps if it does not probe, and
 * only after hours in a large cluster. And it never contacts lost members, so that a cluster stays split
 * once both halves have forgotten each other.
 *
 * Source: behaviour specification §5.2, §19.3, §19.20.
 */
import type { CoreContext } from "../core-context.ts";
import type { Membership } from "../claims/membership.ts";
import type { ExchangePartner, PushPull } from "./push-pull.ts";
import { DAY_MS } from "../option-defaults.ts";
import type { Timer } from "../core/timer-table.ts";

/** The reaper runs this many times in `gossipToTheDeadMs`, but with an interval within these bounds. */
const RUNS_PER_WINDOW = 4;
const MIN_INTERVAL_MS = 1_000;
const MAX_INTERVAL_MS = 60_000;
/** The time between two contacts with the same lost member doubles at most this many times. */
const MAX_BACKOFF_EXPONENT = 6;
/** How many members of a cluster, on average, contact a lost member when it is due. */
const RECONNECTING_MEMBERS = 3;

interface LostMember {
  readonly partner: ExchangePartner;
  readonly diedMs: number;
  failureCount: number;
  nextAttemptMs: number;
}

/** Reaps members, and contacts lost ones. */
export class Reaper {
  readonly #context: CoreContext;
  readonly #membership: Membership;
  readonly #pushPull: PushPull;
  /** Lost members by name, the oldest first. */
  readonly #lost = new Map<string, LostMember>();

  constructor(context: CoreContext, membership: Membership, pushPull: PushPull) {
    this.#context = context;
    this.#membership = membership;
    this.#pushPull = pushPull;
  }

  /** How many lost members are still contacted. */
  get lostCount(): number {
    return this.#lost.size;
  }

  start(nowMs: number): void {
    const { options, random, timers } = this.#context;
    const wantedMs = options.gossipToTheDeadMs / RUNS_PER_WINDOW;
    const intervalMs = Math.min(Math.max(wantedMs, MIN_INTERVAL_MS), MAX_INTERVAL_MS);
    const timer: Timer = timers.set(nowMs + random() * intervalMs, (tickMs) => {
      timers.move(timer, tickMs + intervalMs);
      this.#reap(tickMs);
      this.#expireLost(tickMs);
      this.#reconnectLostMember(tickMs);
    });
  }

  #reap(nowMs: number): void {
    const { options, outbox, table } = this.#context;
    table.tombstones.expire(nowMs);
    if (table.liveCount === table.size) return;
    // Go backwards, because removing a row moves the last one, which was checked already, into its place.
    for (let row = table.size - 1; row >= 0; row -= 1) {
      const { name, endpoint } = table.record(row);
      if (table.isLive(row) || name === options.name) continue;
      const changedMs = table.changedMs(row);
      if (nowMs - changedMs <= options.gossipToTheDeadMs) continue;
      const hasDied = table.state(row) === "dead";
      const incarnation = table.incarnation(row);
      this.#membership.remove(row);
      outbox.report({ kind: "member-reaped", name });
      // An old claim had brought the row back. That is no second death.
      if (table.tombstones.has(name)) continue;
      this.#addTombstone(name, incarnation, nowMs);
      if (hasDied) this.#addLost({ name, endpoint }, changedMs, nowMs);
    }
  }

  #addTombstone(name: string, incarnation: number, nowMs: number): void {
    const { deathMemoryMs = 0, incarnationJumpLimit } = this.#context.options;
    // A restarted member of an earlier release cannot refute such an incarnation, and would be locked out.
    if (deathMemoryMs === 0 || incarnation > incarnationJumpLimit) return;
    this.#context.table.tombstones.remember(name, { incarnation, untilMs: nowMs + deathMemoryMs });
  }

  #addLost(partner: ExchangePartner, diedMs: number, nowMs: number): void {
    const { lostMemberLimit, lostMemberRetryMs } = this.#context.options;
    if (lostMemberLimit === 0 || lostMemberRetryMs === 0) return;
    if (this.#lost.size >= lostMemberLimit) {
      const [oldest] = this.#lost.keys();
      if (oldest !== undefined) this.#lost.delete(oldest);
    }
    const nextAttemptMs = nowMs + lostMemberRetryMs;
    this.#lost.set(partner.name, { partner, diedMs, failureCount: 0, nextAttemptMs });
  }

  #expireLost(nowMs: number): void {
    const { options, table } = this.#context;
    const { lostMemberTimeoutMs = DAY_MS } = options;
    for (const [name, { diedMs }] of this.#lost) {
      const isBack = !table.tombstones.has(name) && table.find(name) !== undefined;
      if (isBack || nowMs - diedMs > lostMemberTimeoutMs) this.#lost.delete(name);
    }
  }

  /** Contacts at most one lost member per run: after a large partition there may be very many. */
  #reconnectLostMember(nowMs: number): void {
    const { options, outbox, random, table } = this.#context;
    for (const [name, lost] of this.#lost) {
      if (lost.nextAttemptMs > nowMs || this.#membership.isLeaving) continue;
      lost.failureCount = Math.min(lost.failureCount + 1, MAX_BACKOFF_EXPONENT);
      lost.nextAttemptMs = nowMs + options.lostMemberRetryMs * 2 ** lost.failureCount;
      // The others have lost it too, and it is enough if a few of them contact it.
      const isLeftToOthers =
        table.liveCount > RECONNECTING_MEMBERS && random() * table.liveCount > RECONNECTING_MEMBERS;
      if (isLeftToOthers) continue;
      const { endpoint } = lost.partner;
      outbox.report({ kind: "lost-member-tried", name, endpoint });
      this.#pushPull.exchange(lost.partner, false, nowMs, (failure) => {
        // The member at this address has sent us its state. If the lost name is not in it, it no longer
        // exists.
        if (failure === undefined) this.#lost.delete(name);
      });
      return;
    }
  }
}
