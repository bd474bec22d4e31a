/**
 * Measures how long the machine has been suspended.
 *
 * A member tells its peers how long ago it joined, and they use that age to decide which past
 * events it should receive. On Linux, the monotonic clock stops during a suspend. With that clock
 * alone, the member would seem to have joined later than it did, and would miss events sent during
 * the suspend.
 *
 * Two other clocks keep running during a suspend, and so jump ahead of the monotonic clock. The
 * wall clock is precise, but also jumps when it is set. The system uptime cannot be set, but is
 * coarse and slow to read. We therefore watch for wall-clock jumps, and count only the part of a
 * jump that the uptime confirms.
 */

/**
 * The shortest suspend that is counted. Some systems report uptime in whole seconds, so shorter
 * suspends cannot be detected.
 */
const MIN_SUSPEND_MS = 1_000;

/** The clocks that a `SuspendMeter` compares, in milliseconds. */
interface MachineClocks {
  monotonicMs(): number;
  dateMs(): number;
  /** Returns the system uptime, or `NaN` if it is unavailable. */
  uptimeMs(): number;
}

/** Accumulates the time during which the monotonic clock was stopped. */
export class SuspendMeter {
  readonly #clocks: MachineClocks;
  /**
   * How far the wall clock was ahead of the monotonic clock at the last reading. `#uptimeLeadMs` is
   * the same offset for the system uptime.
   */
  #dateLeadMs: number;
  #uptimeLeadMs: number;
  #suspendedMs = 0;

  constructor(clocks: MachineClocks) {
    const monotonicMs = clocks.monotonicMs();
    this.#clocks = clocks;
    this.#dateLeadMs = clocks.dateMs() - monotonicMs;
    this.#uptimeLeadMs = clocks.uptimeMs() - monotonicMs;
  }

  /**
   * Returns the total time spent suspended, which never decreases.
   *
   * @param monotonicMs - the current monotonic time.
   */
  suspendedMs(monotonicMs: number): number {
    const dateLeadMs = this.#clocks.dateMs() - monotonicMs;
    if (Math.abs(dateLeadMs - this.#dateLeadMs) < MIN_SUSPEND_MS) this.#dateLeadMs = dateLeadMs;
    else this.#measure();
    return this.#suspendedMs;
  }

  /**
   * Checks whether a wall-clock jump was a suspend, and if so adds it to the total.
   *
   * This method takes fresh readings of all clocks, because the caller's readings may be
   * inconsistent. If the process was stopped between reading the monotonic clock and the wall
   * clock, the wall clock only appears to have jumped.
   */
  #measure(): void {
    const clocks = this.#clocks;
    const monotonicMs = clocks.monotonicMs();
    const jumpMs = clocks.dateMs() - monotonicMs - this.#dateLeadMs;
    const gainMs = clocks.uptimeMs() - monotonicMs - this.#uptimeLeadMs;
    this.#dateLeadMs += jumpMs;
    this.#uptimeLeadMs += gainMs;
    if (jumpMs > 0 && gainMs > MIN_SUSPEND_MS) {
      // Both the wall clock (`jumpMs`) and the uptime (`gainMs`) have jumped ahead. Prefer
      // `jumpMs`, which is more precise. If it is much larger than `gainMs`, the wall clock was
      // also set forward, so use `gainMs`.
      this.#suspendedMs += jumpMs <= gainMs + MIN_SUSPEND_MS ? jumpMs : gainMs;
    }
  }
}
