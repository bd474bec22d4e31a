/**
 * Waits, but resolves early when any of the signals is aborted. Never rejects. It does not combine
 * the signals with `AbortSignal.any`, which would leave a reference on a long-lived signal after
 * every call.
 */
export function sleep(ms: number, ...signals: readonly AbortSignal[]): Promise<void> {
  return new Promise((resolve) => {
    if (signals.some((signal) => signal.aborted)) return resolve();
    const end = (): void => {
      clearTimeout(timer);
      for (const signal of signals) signal.removeEventListener("abort", end);
      resolve();
    };
    const timer = ms === Infinity ? undefined : setTimeout(end, ms);
    for (const signal of signals) signal.addEventListener("abort", end);
  });
}
