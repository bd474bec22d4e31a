/**
 * Wraps a core's callback-based operations in promises. Each promise settles when the operation
 * completes, its signal aborts or the member closes, so no call can hang forever.
 */
export class PendingCalls {
  readonly #rejecters = new Set<(reason: unknown) => void>();

  get count(): number {
    return this.#rejecters.size;
  }

  /**
   * Starts an operation and returns a promise for its outcome.
   *
   * @param begin - starts the operation, and may call `settled` synchronously. Only the first call
   *   to `settled` has an effect. If `begin` throws, the returned promise rejects with that error.
   */
  add<Outcome>(
    signal: AbortSignal | undefined,
    begin: (settled: (outcome: Outcome) => void, fail: (reason: unknown) => void) => void,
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
        }, fail);
      } catch (error) {
        fail(error);
      }
    });
  }

  rejectAll(reason: unknown): void {
    for (const reject of this.#rejecters) reject(reason);
  }
}
