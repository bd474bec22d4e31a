/**
 * All running suspicions, each with its timer.
 *
 * Deviation: if other members could have confirmed a suspicion but none did, we tell the suspect once per
 * probe interval in the last third of the wait. Perhaps our accusations were lost, so that it could not
 * refute them. The wait does not grow: the others may be dead too, or know of the death already.
 * Benefit, when one of six members is cut off for 23 s: it fails none of the others in 30 simulated runs.
 * Without this it fails about one in each.
 *
 * Deviation: a late confirmation does not end a suspicion at once. We tell the suspect, and it gets one
 * more probe interval. Often our own first accusation was only slow to spread; then the confirmations come
 * back to us before the refutation can. A refused connection halves this grace period, like the suspicion itself.
 *
 * Deviation: only live members are expected to confirm a suspicion. memberlist also counts members that have
 * recently left or failed, so a small cluster waits for confirmations that cannot arrive.
 *
 * Read next: `suspicion.ts` for how long one lasts.
 */
import type { CoreContext } from "../core-context.ts";
import type { NameKey } from "../members/member-record.ts";
import { profileTiming } from "../option-defaults.ts";
import { minSuspicionMs, Suspicion, suspicionBounds } from "./suspicion.ts";
import type { Timer } from "../core/timer-table.ts";

/**
 * The probe interval that we calculate with if this member does not probe.
 *
 * Deviation: in the reference such a member declares every suspect dead at once.
 */
const FALLBACK_PROBE_INTERVAL_MS = 1_000;
/** The wire field is a 32-bit integer. */
const ANNOUNCED_TIMEOUT_LIMIT_MS = 0xffff_ffff;

interface RunningSuspicion {
  readonly suspicion: Suspicion;
  readonly timer: Timer;
  /** A confirmation has shortened the wait. So the timer fires one grace period before the deadline. */
  hasNewConfirmation: boolean;
  /** The suspect has been told again, because nobody confirms. */
  wasReminded: boolean;
}

/** Tells the member of this row that it is suspected. */
export type SendAccusation = (row: number, isFirst: boolean, nowMs: number) => void;

/** Starts, shortens and ends suspicions. There is at most one for each member in the table. */
export class SuspicionTable {
  readonly #context: CoreContext;
  readonly #sendAccusation: SendAccusation;
  readonly #timedOut: (row: number, isUnconfirmed: boolean, nowMs: number) => void;
  /** Keyed by the number of the suspect's name. */
  readonly #running = new Map<number, RunningSuspicion>();

  /**
   * @param timedOut - called when the suspect of this row did not refute in time. `isUnconfirmed`: nobody
   *   else suspects it, although others could.
   */
  constructor(
    context: CoreContext,
    sendAccusation: SendAccusation,
    timedOut: (row: number, isUnconfirmed: boolean, nowMs: number) => void,
  ) {
    this.#context = context;
    this.#sendAccusation = sendAccusation;
    this.#timedOut = timedOut;
  }

  get size(): number {
    return this.#running.size;
  }

  /** The minimum suspicion timeout to announce with a failure; `undefined` if it is the profile's default. */
  get tunedMinMs(): number | undefined {
    const { options, table } = this.#context;
    const minMs = minSuspicionMs(table.size, { ...options, probeIntervalMs: this.#intervalMs });
    if (minMs === minSuspicionMs(table.size, profileTiming(options.profile))) return undefined;
    return Math.min(Math.ceil(minMs), ANNOUNCED_TIMEOUT_LIMIT_MS);
  }

  has(key: NameKey): boolean {
    return this.#running.has(key.number);
  }

  start(key: NameKey, accuser: string, nowMs: number): void {
    const { options, table, timers } = this.#context;
    const bounds = suspicionBounds(table.size, { ...options, probeIntervalMs: this.#intervalMs });
    // Neither the suspect nor its first accuser can confirm.
    const confirmationLimit = Math.min(bounds.confirmationLimit, Math.max(0, table.liveCount - 2));
    const suspicion = new Suspicion({ ...bounds, confirmationLimit }, accuser, nowMs);
    const dueMs = suspicion.isUnconfirmed ? suspicion.firstReminderMs : suspicion.deadlineMs;
    const timer = timers.set(dueMs, (firedMs) => this.#fire(key, running, firedMs));
    const running: RunningSuspicion = {
      suspicion,
      timer,
      hasNewConfirmation: false,
      wasReminded: false,
    };
    this.#running.set(key.number, running);
  }

  /** @returns whether the confirmation counts: the accuser is new, and there were not enough others. */
  confirm(key: NameKey, accuser: string): boolean {
    const running = this.#running.get(key.number);
    const beforeMs = running?.suspicion.deadlineMs ?? 0;
    if (running === undefined || !running.suspicion.confirm(accuser)) return false;
    if (running.suspicion.deadlineMs < beforeMs) running.hasNewConfirmation = true;
    this.#arm(running);
    return true;
  }

  /** The suspect's machine refused our TCP connection. */
  noteConnectionRefused(key: NameKey): void {
    const running = this.#running.get(key.number);
    if (running === undefined) return;
    running.suspicion.noteConnectionRefused();
    if (running.suspicion.isFullyConfirmed) this.#arm(running);
  }

  forget(key: NameKey): void {
    const running = this.#running.get(key.number);
    if (running === undefined) return;
    this.#context.timers.cancel(running.timer);
    this.#running.delete(key.number);
  }

  /** The timer of a suspicion has fired. */
  #fire(key: NameKey, running: RunningSuspicion, nowMs: number): void {
    const { outbox, table } = this.#context;
    const row = table.row(key);
    if (row === undefined || this.#grantGracePeriod(running, row, nowMs)) return;
    if (this.#remindSuspect(running, row, nowMs)) return;
    this.#running.delete(key.number);
    const { confirmationCount, isUnconfirmed } = running.suspicion;
    if (!running.suspicion.isFullyConfirmed) this.#context.measure("unconfirmed-death", 1);
    outbox.report({ kind: "suspicion-timed-out", name: key.name, confirmationCount });
    this.#timedOut(row, isUnconfirmed, nowMs);
  }

  get #intervalMs(): number {
    return this.#context.options.probeIntervalMs || FALLBACK_PROBE_INTERVAL_MS;
  }

  #arm({ hasNewConfirmation, suspicion, timer }: RunningSuspicion): void {
    const earlierMs = hasNewConfirmation ? suspicion.adjustForRefusal(this.#intervalMs) : 0;
    this.#context.timers.move(timer, suspicion.deadlineMs - earlierMs);
  }

  /** After a new confirmation: gives the suspect its grace period. @returns whether it did. */
  #grantGracePeriod(running: RunningSuspicion, row: number, nowMs: number): boolean {
    if (!running.hasNewConfirmation) return false;
    running.hasNewConfirmation = false;
    const { suspicion } = running;
    const wasOver = suspicion.deadlineMs <= nowMs;
    suspicion.extendUntil(nowMs + suspicion.adjustForRefusal(this.#intervalMs));
    this.#arm(running);
    if (wasOver) this.#sendAccusation(row, false, nowMs);
    return true;
  }

  /** If nobody has confirmed and time is left: tells the suspect. @returns whether it did. */
  #remindSuspect(running: RunningSuspicion, row: number, nowMs: number): boolean {
    const { suspicion, timer, wasReminded } = running;
    if (!suspicion.isUnconfirmed || nowMs >= suspicion.deadlineMs) return false;
    running.wasReminded = true;
    this.#context.timers.move(timer, Math.min(nowMs + this.#intervalMs, suspicion.deadlineMs));
    this.#sendAccusation(row, !wasReminded, nowMs);
    return true;
  }
}
