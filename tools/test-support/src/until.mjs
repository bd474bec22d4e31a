/** Waits for an effect of real sockets or programs. */

export const waitTimeoutMs = 45_000;

const LONGEST_PAUSE_MS = 50;

export async function until(...given) {
  const [what, holds, withinMs = waitTimeoutMs] =
    typeof given[0] === "string" ? given : [String(given[0]), ...given];
  const startMs = performance.now();
  while (!(await holds())) {
    const waitedMs = performance.now() - startMs;
    if (waitedMs > withinMs) throw new Error(`not within ${withinMs} ms: ${what}`);
    // A quick effect is seen at once, and a slow one costs few looks.
    await new Promise((resolve) => setTimeout(resolve, Math.min(waitedMs / 20, LONGEST_PAUSE_MS)));
  }
}
