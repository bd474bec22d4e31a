/**
 * How long a suspect has to refute before it is declared dead, and which members suspect it.
 *
 * The wait is long at first and becomes shorter as other members confirm the suspicion. So one slow
 * accuser alone cannot have a healthy member declared dead quickly (Lifeguard's dynamic suspicion).
 *
 * Source: Lifeguard §IV-B, arXiv:1707.00788; behaviour specification §4.
 */

/** The shortest and the longest wait, and how many confirmations lead to the shortest. */
export interface SuspicionBounds {
  readonly minMs: number;
  readonly maxMs: number;
  /** `k ≥ 0`; 0 = too few members to confirm, so the wait is `minMs` from the start. */
  readonly confirmationLimit: number;
}

/** What the bounds depend on. */
export interface SuspicionSettings {
  readonly suspicionMultiplier: number;
  readonly suspicionMaxTimeoutMultiplier: number;
  readonly probeIntervalMs: number;
}

/**
 * The bounds for a cluster of `memberCount` members.
 *
 *     min = multiplier · ⌊1000 · max(1, log₁₀ n)⌋ · interval / 1000      max = maxMultiplier · min
 *
 * `k = multiplier − 2`, or 0 if fewer than `k` others could confirm.
 *
 * Source: behaviour specification §4.
 *
 * @example
 * const lan = { suspicionMultiplier: 4, suspicionMaxTimeoutMultiplier: 6, probeIntervalMs: 1_000 };
 * suspicionBounds(100, lan); // => { minMs: 8_000, maxMs: 48_000, confirmationLimit: 2 }
 */
export function suspicionBounds(memberCount: number, settings: SuspicionSettings): SuspicionBounds {
  const minMs = minSuspicionMs(memberCount, settings);
  const wanted = settings.suspicionMultiplier - 2;
  return {
    minMs,
    maxMs: settings.suspicionMaxTimeoutMultiplier * minMs,
    confirmationLimit: wanted < 0 || memberCount - 2 < wanted ? 0 : wanted,
  };
}

/** @returns the shortest wait in milliseconds. Source: behaviour specification §4. @internal */
export function minSuspicionMs(
  memberCount: number,
  settings: Pick<SuspicionSettings, "suspicionMultiplier" | "probeIntervalMs">,
): number {
  const thousandths = Math.floor(1_000 * Math.max(1, Math.log10(Math.max(1, memberCount))));
  return (settings.suspicionMultiplier * thousandths * settings.probeIntervalMs) / 1_000;
}

/**
 * The whole wait, counted from the first accusation, once `confirmations` others have confirmed:
 *
 *     T(c) = max(min, ⌊max − (max − min) · ln(c + 1) / ln(k + 1)⌋)
 *
 * The floor is to whole milliseconds. With `k = 0` it is `minMs`.
 *
 * Source: Lifeguard §IV-B; behaviour specification §4.
 *
 * @param confirmations - distinct members, the first accuser not counted.
 *
 * @example
 * suspicionTimeoutMs(1, { minMs: 4_000, maxMs: 24_000, confirmationLimit: 2 }); // => 11_381
 */
export function suspicionTimeoutMs(confirmations: number, bounds: SuspicionBounds): number {
  const { minMs, maxMs, confirmationLimit } = bounds;
  if (confirmationLimit < 1) return minMs;
  const fraction = Math.log(confirmations + 1) / Math.log(confirmationLimit + 1);
  // Calculate in seconds, as the reference does: otherwise rounding may give another millisecond.
  const maxSeconds = seconds(maxMs);
  const rawSeconds = maxSeconds - fraction * (maxSeconds - seconds(minMs));
  return Math.max(minMs, Math.floor(1_000 * rawSeconds));
}

function seconds(ms: number): number {
  return Math.floor(ms / 1_000) + (ms % 1_000) / 1_000;
}

/**
 * The wait is this much shorter if enough members have confirmed and the suspect's machine refused our
 * connection. A process that is gone cannot refute, and one that was restarted answers the next ping.
 */
const REFUSED_TIMEOUT_FACTOR = 0.5;

/** In this last part of a wait that nobody has confirmed, the suspect is told again and again. */
const REMINDER_SHARE = 1 / 3;

/** One running suspicion. */
export class Suspicion {
  readonly #bounds: SuspicionBounds;
  readonly #startedMs: number;
  readonly #accusers: Set<string>;
  #wasRefused = false;
  #minDeadlineMs = -Infinity;

  constructor(bounds: SuspicionBounds, firstAccuser: string, startedMs: number) {
    this.#bounds = bounds;
    this.#startedMs = startedMs;
    this.#accusers = new Set([firstAccuser]);
  }

  /** How many members have confirmed; never more than `confirmationLimit`. */
  get confirmationCount(): number {
    return this.#accusers.size - 1;
  }

  /** When the suspect is declared dead unless it refutes. */
  get deadlineMs(): number {
    return Math.max(this.#startedMs + this.#waitMs, this.#minDeadlineMs);
  }

  get #waitMs(): number {
    return this.adjustForRefusal(suspicionTimeoutMs(this.confirmationCount, this.#bounds));
  }

  /** Shortens a wait if the suspicion is fully confirmed and the suspect's machine refused our connection. */
  adjustForRefusal(waitMs: number): number {
    return this.#wasRefused && this.isFullyConfirmed ? waitMs * REFUSED_TIMEOUT_FACTOR : waitMs;
  }

  /** Whether enough members have confirmed for the shortest wait. */
  get isFullyConfirmed(): boolean {
    return this.confirmationCount >= this.#bounds.confirmationLimit;
  }

  /** Whether nobody has confirmed, although other members could have. */
  get isUnconfirmed(): boolean {
    const { confirmationLimit, maxMs, minMs } = this.#bounds;
    return this.confirmationCount === 0 && confirmationLimit > 0 && maxMs > minMs;
  }

  /** When the suspect is first told again, if nobody confirms. */
  get firstReminderMs(): number {
    return this.deadlineMs - Math.round(REMINDER_SHARE * this.#bounds.maxMs);
  }

  /**
   * Makes the wait last at least until this time, so that the suspect can refute after a confirmation.
   *
   * Deviation: in the reference a confirmation may end the wait at once.
   */
  extendUntil(minDeadlineMs: number): void {
    this.#minDeadlineMs = Math.max(this.#minDeadlineMs, minDeadlineMs);
  }

  /**
   * The suspect's machine refused our TCP connection.
   *
   * Deviation: the reference does not use this evidence.
   */
  noteConnectionRefused(): void {
    this.#wasRefused = true;
  }

  /** @returns whether the confirmation counts: the accuser is new, and there were not enough others. */
  confirm(accuser: string): boolean {
    if (this.confirmationCount >= this.#bounds.confirmationLimit) return false;
    if (this.#accusers.has(accuser)) return false;
    this.#accusers.add(accuser);
    return true;
  }
}
