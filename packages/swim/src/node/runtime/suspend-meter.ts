/**
 * Measures how long the machine has been suspended.
 *
 * On Linux, the monotonic clock stops during a suspend. Without a correction, a member would
 * underestimate how long ago it joined. It reports that time to its peers, so it would miss the
 * events sent while it was suspended.
 *
 * The wall clock keeps running during a suspend, but also jumps when it is set. The uptime keeps
 * running and cannot be set, but is coarse and slow to read. We therefore watch for wall-clock
 * jumps, and count only the part of a jump that the uptime confirms.
 */

/**
 * The shortest suspend that is counted. Some systems report uptime in whole seconds, so shorter
 * suspends cannot be detected.
 */
const MIN_SUSPEND_MS = 1_000;

/** The clocks that a `SuspendMeter` compares, in milliseconds. */
export interface MachineClocks {
  monotonicMs(): number;
  dateMs(): number;
  /** Returns `NaN` if the uptime is unavailable. */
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
   * Checks whether a wall-clock jump was a suspend, and if so adds it to the total. All clocks are
   * read again, because the apparent jump may only mean that the process was stopped between two
   * clock readings.
   */
  #measure(): void {
    const clocks = this.#clocks;
    const monotonicMs = clocks.monotonicMs();
    const jumpMs = clocks.dateMs() - monotonicMs - this.#dateLeadMs;
    const gainMs = clocks.uptimeMs() - monotonicMs - this.#uptimeLeadMs;
    this.#dateLeadMs += jumpMs;
    this.#uptimeLeadMs += gainMs;
    if (jumpMs > 0 && gainMs > MIN_SUSPEND_MS) {
      // If the wall clock and the uptime agree, use the wall clock, which is more precise.
      this.#suspendedMs += jumpMs <= gainMs + MIN_SUSPEND_MS ? jumpMs : gainMs;
    }
  }
}
