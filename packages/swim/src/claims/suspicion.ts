/**
 * Lifeguard's dynamic suspicion timeout: the time that a suspect has to refute before it is
 * declared dead. The counterpart in memberlist is `suspicion.go`.
 *
 * The timeout starts long and shrinks as peers confirm the suspicion, so a single slow accuser
 * cannot quickly get a healthy member declared dead.
 *
 * Source: Lifeguard §IV-B, arXiv:1707.00788; behaviour specification §4.
 */

/** The range of the suspicion timeout. */
interface SuspicionBounds {
  readonly minMs: number;
  readonly maxMs: number;
  /**
   * The number of confirmations (`k`) that reduce the timeout to `minMs`. It is 0 if the cluster is
   * too small for confirmations, in which case the timeout starts at `minMs`.
   */
  readonly confirmationLimit: number;
}

/** The options that determine the suspicion timeout. */
interface SuspicionSettings {
  readonly suspicionMultiplier: number;
  readonly suspicionMaxTimeoutMultiplier: number;
  readonly probeIntervalMs: number;
}

/**
 * Returns the range of the suspicion timeout for a cluster of `memberCount` members.
 *
 *     min = multiplier · ⌊1000 · max(1, log₁₀ n)⌋ · interval / 1000      max = maxMultiplier · min
 *
 * The number of expected confirmations is `k = multiplier − 2`. It is 0 if the cluster has fewer
 * than `k` members that could confirm.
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

/**
 * Returns the minimum suspicion timeout in milliseconds. Source: behaviour specification §4.
 *
 * @internal
 */
export function minSuspicionMs(
  memberCount: number,
  settings: Pick<SuspicionSettings, "suspicionMultiplier" | "probeIntervalMs">,
): number {
  const thousandths = Math.floor(1_000 * Math.max(1, Math.log10(Math.max(1, memberCount))));
  return (settings.suspicionMultiplier * thousandths * settings.probeIntervalMs) / 1_000;
}

/**
 * Returns the suspicion timeout after `c` confirmations, measured from the first accusation:
 *
 *     T(c) = max(min, ⌊max − (max − min) · ln(c + 1) / ln(k + 1)⌋)
 *
 * The result is rounded down to whole milliseconds. If `k = 0`, the result is `minMs`.
 *
 * Source: Lifeguard §IV-B; behaviour specification §4.
 *
 * @param confirmations - the number of distinct accusers, excluding the first.
 *
 * @example
 * suspicionTimeoutMs(1, { minMs: 4_000, maxMs: 24_000, confirmationLimit: 2 }); // => 11_381
 */
export function suspicionTimeoutMs(confirmations: number, bounds: SuspicionBounds): number {
  const { minMs, maxMs, confirmationLimit } = bounds;
  if (confirmationLimit < 1) return minMs;
  const fraction = Math.log(confirmations + 1) / Math.log(confirmationLimit + 1);
  // Calculate in seconds to match memberlist's floating-point rounding.
  const maxSeconds = seconds(maxMs);
  const rawSeconds = maxSeconds - fraction * (maxSeconds - seconds(minMs));
  return Math.max(minMs, Math.floor(1_000 * rawSeconds));
}

function seconds(ms: number): number {
  return Math.floor(ms / 1_000) + (ms % 1_000) / 1_000;
}

/**
 * Scales the timeout of a fully confirmed suspicion when the suspect's host has refused a
 * connection. A long wait is pointless then: a dead process cannot refute, and a restarted process
 * acks the next ping.
 */
const REFUSED_TIMEOUT_FACTOR = 0.5;

/**
 * An accusation that no peer has confirmed is resent to the suspect during this final fraction of
 * the suspicion timeout.
 */
const REMINDER_SHARE = 1 / 3;

/** The accusers and deadline of one active suspicion. */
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

  /** The time at which the suspect will be declared dead, unless it refutes first. */
  get deadlineMs(): number {
    return Math.max(this.#startedMs + this.#waitMs, this.#minDeadlineMs);
  }

  get #waitMs(): number {
    return this.adjustForRefusal(suspicionTimeoutMs(this.confirmationCount, this.#bounds));
  }

  /**
   * Returns half of `waitMs` if the suspect's host has refused a TCP connection and the suspicion
   * has all its expected confirmations. Otherwise returns `waitMs` unchanged.
   */
  adjustForRefusal(waitMs: number): number {
    return this.#wasRefused && this.isFullyConfirmed ? waitMs * REFUSED_TIMEOUT_FACTOR : waitMs;
  }

  /** Whether there are enough confirmations to reduce the timeout to its minimum. */
  get isFullyConfirmed(): boolean {
    return this.confirmationCount >= this.#bounds.confirmationLimit;
  }

  /** Whether confirmations are expected but none has arrived. */
  get isUnconfirmed(): boolean {
    const { confirmationLimit, maxMs, minMs } = this.#bounds;
    return this.confirmationCount === 0 && confirmationLimit > 0 && maxMs > minMs;
  }

  /** The time at which to start resending an unconfirmed accusation to the suspect. */
  get firstReminderMs(): number {
    return this.deadlineMs - Math.round(REMINDER_SHARE * this.#bounds.maxMs);
  }

  /**
   * Postpones the deadline if necessary, to give the suspect time to refute after a confirmation.
   *
   * Deviation: in memberlist, a confirmation can expire the suspicion immediately.
   */
  extendUntil(minDeadlineMs: number): void {
    this.#minDeadlineMs = Math.max(this.#minDeadlineMs, minDeadlineMs);
  }

  /**
   * Records that the suspect's host refused a TCP connection.
   *
   * Deviation: memberlist does not use this evidence.
   */
  noteConnectionRefused(): void {
    this.#wasRefused = true;
  }

  /** Records a confirmation. Returns false if it is a duplicate or no more are needed. */
  confirm(accuser: string): boolean {
    if (this.confirmationCount >= this.#bounds.confirmationLimit) return false;
    if (this.#accusers.has(accuser)) return false;
    this.#accusers.add(accuser);
    return true;
  }
}
