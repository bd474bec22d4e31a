/**
 * Measures how long the machine has been suspended.
 *
 * On Linux the monotonic clock stands still during a suspend. A member that took its ages from it would tell the others
 * that it had joined later than it did, and lose the events of its sleep. The date goes on during a suspend, but it
 * also jumps when somebody sets it. The uptime does only the first, but it is coarse and slow to read. So a jump of
 * the date counts as sleep as far as the uptime confirms it.
 */

/** The uptime of some systems has whole seconds, so a shorter sleep cannot be told from none. */
const MIN_SUSPEND_MS = 1_000;

/** The clocks that a `SleepMeter` compares, in milliseconds. */
export interface MachineClocks {
  monotonicMs(): number;
  dateMs(): number;
  /** `NaN` if the system does not tell. */
  uptimeMs(): number;
}

/** Adds up the time in which the monotonic clock has stood still. */
export class SuspendMeter {
  readonly #clocks: MachineClocks;
  /** How far each clock was ahead of the monotonic one, when it was last read. */
  #dateLeadMs: number;
  #uptimeLeadMs: number;
  #suspendedMs = 0;

  constructor(clocks: MachineClocks) {
    const monotonicMs = clocks.monotonicMs();
    this.#clocks = clocks;
    this.#dateLeadMs = clocks.dateMs() - monotonicMs;
    this.#uptimeLeadMs = clocks.uptimeMs() - monotonicMs;
  }

  /** @param monotonicMs - the present time. @returns the length of all sleeps so far. It never falls. */
  suspendedMs(monotonicMs: number): number {
    const dateLeadMs = this.#clocks.dateMs() - monotonicMs;
    if (Math.abs(dateLeadMs - this.#dateLeadMs) < MIN_SUSPEND_MS) this.#dateLeadMs = dateLeadMs;
    else this.#measure();
    return this.#suspendedMs;
  }

  /** Reads all clocks anew, since the process may have been stopped between the two readings. */
  #measure(): void {
    const clocks = this.#clocks;
    const monotonicMs = clocks.monotonicMs();
    const jumpMs = clocks.dateMs() - monotonicMs - this.#dateLeadMs;
    const gainMs = clocks.uptimeMs() - monotonicMs - this.#uptimeLeadMs;
    this.#dateLeadMs += jumpMs;
    this.#uptimeLeadMs += gainMs;
    if (jumpMs > 0 && gainMs > MIN_SUSPEND_MS) {
      // If both agree, the date is more exact.
      this.#suspendedMs += jumpMs <= gainMs + MIN_SUSPEND_MS ? jumpMs : gainMs;
    }
  }
}
