/** Polling helper for tests that use real sockets or processes. */

export const waitTimeoutMs = 45_000;

const MAX_POLL_INTERVAL_MS = 50;

export async function until(...given) {
  const [what, holds, withinMs = waitTimeoutMs] =
    typeof given[0] === "string" ? given : [String(given[0]), ...given];
  const startMs = performance.now();
  while (!(await holds())) {
    const waitedMs = performance.now() - startMs;
    if (waitedMs > withinMs) throw new Error(`not within ${withinMs} ms: ${what}`);
    // Back off in proportion to the time waited, so that short waits stay responsive.
    await new Promise((resolve) =>
      setTimeout(resolve, Math.min(waitedMs / 20, MAX_POLL_INTERVAL_MS)),
    );
  }
}
