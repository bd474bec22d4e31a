/**
 * A retry budget, as in Finagle: retries are limited to a share of recent calls, so that an outage
 * does not multiply the load on a service.
 */

const RETRIES_PER_CALL = 0.2;
/**
 * The balance may be overdrawn by this many retries, so that a client with few calls can retry too.
 */
const OVERDRAFT = 20;
/**
 * The time constant of the balance's exponential decay. Both saved-up and overdrawn retries fade
 * towards zero, so only recent calls count.
 */
const DECAY_MS = 10_000;
/** A failed retry is evidence that retries only add load, so it costs this many more. */
const FAILED_RETRY_COST = 8;

/**
 * Limits the rate of retries. In the long run, it allows one retry per five calls, plus two retries
 * per second.
 */
export class RetryBudget {
  #balance = 0;
  #updatedMs = -Infinity;

  /** Records a new call, which earns a fraction of a retry. */
  deposit(nowMs: number): void {
    this.#decay(nowMs);
    this.#balance += RETRIES_PER_CALL;
  }

  /**
   * Pays for one retry.
   *
   * @returns `false` if the budget is exhausted.
   */
  withdraw(nowMs: number): boolean {
    this.#decay(nowMs);
    if (this.#balance + OVERDRAFT < 1) return false;
    this.#balance -= 1;
    return true;
  }

  /** Charges for a retry that reached an instance and failed. */
  penalise(nowMs: number): void {
    this.#decay(nowMs);
    this.#balance -= FAILED_RETRY_COST;
  }

  #decay(nowMs: number): void {
    this.#balance *= Math.exp((this.#updatedMs - nowMs) / DECAY_MS);
    this.#updatedMs = nowMs;
  }
}
