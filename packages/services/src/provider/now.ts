/** The current time on both the monotonic clock and the wall clock. */
export interface Now {
  /** Monotonic milliseconds from an arbitrary origin, used for timeouts and flap damping. */
  readonly monotonicMs: number;
  /** Unix milliseconds, used for times that are displayed or persisted. */
  readonly unixMs: number;
}
