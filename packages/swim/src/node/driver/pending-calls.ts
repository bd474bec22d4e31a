/**
 * Calls that wait for an answer of a core. Each ends with the answer, when its signal aborts, or when the
 * member is closed. So no call waits for ever.
 *
 * @internal
 */
export class PendingCalls {
  readonly #rejecters = new Set<(reason: unknown) => void>();

  /** How many calls wait now. */
  get count(): number {
    return this.#rejecters.size;
  }

  /**
   * @param begin - starts the work. It may call `settled` at once; only the first call counts. If it
   *   throws, the returned promise rejects with that error.
   */
  add<Outcome>(
    signal: AbortSignal | undefined,
    begin: (settled: (outcome: Outcome) => void) => void,
  ): Promise<Outcome> {
    return new Promise((resolve, reject) => {
      signal?.throwIfAborted();
      const finish = (): void => {
        this.#rejecters.delete(fail);
        signal?.removeEventListener("abort", abort);
      };
      const fail = (reason: unknown): void => {
        finish();
        reject(reason);
      };
      const abort = (): void => fail(signal?.reason);
      this.#rejecters.add(fail);
      signal?.addEventListener("abort", abort, { once: true });
      try {
        begin((outcome) => {
          finish();
          resolve(outcome);
        });
      } catch (error) {
        fail(error);
      }
    });
  }

  /** Rejects all waiting calls. */
  rejectAll(reason: unknown): void {
    for (const reject of this.#rejecters) reject(reason);
  }
}
