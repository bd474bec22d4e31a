/** Polling helper for tests that use real sockets or processes. */

type Condition = () => boolean | Promise<boolean>;
type Wait = [holds: Condition, withinMs?: number | undefined];

/** Default timeout for waits in tests. It is generous because the machine may be busy. */
export const waitTimeoutMs = 45_000;

const MAX_POLL_INTERVAL_MS = 50;

/**
 * Polls until the condition holds.
 *
 * @throws {Error} on timeout. The message includes `what`, or else the condition's source code.
 */
export async function until(...args: Wait | [what: string, ...Wait]): Promise<void> {
  const [description, predicate, withinMs = waitTimeoutMs] = (
    typeof args[0] === "string" ? args : [String(args[0]), ...args]
  ) as [string, ...Wait];
  const startMs = performance.now();
  while (!(await predicate())) {
    const waitedMs = performance.now() - startMs;
    if (waitedMs > withinMs) throw new Error(`not within ${withinMs} ms: ${description}`);
    // Sleep for 5 % of the time waited so far, up to a maximum. A short wait then ends promptly,
    // and a long wait polls less often.
    await new Promise((resolve) =>
      setTimeout(resolve, Math.min(waitedMs / 20, MAX_POLL_INTERVAL_MS)),
    );
  }
}
