/**
 * Whether `TEST_FULL=1` selects the full suite. Use `it.runIf(isFullSuite())` for a slow test that
 * only makes sense at full size, provided that other tests cover its feature.
 */
export function isFullSuite(): boolean {
  return process.env["TEST_FULL"] === "1";
}

/** Selects the seeds or the size of a slow test. The `local` choice keeps `npm test` quick. */
export function workload<T>({ local, full }: { readonly local: T; readonly full: T }): T {
  return isFullSuite() ? full : local;
}

/**
 * The {@link workload} of a property test or a seed sweep: `full` runs in the full suite, and
 * otherwise a tenth of them. It never reduces the count below 10.
 */
export function runCount(full: number): number {
  return workload({ local: Math.min(full, Math.max(10, Math.ceil(full / 10))), full });
}
