/** The error that a failed simulation throws, and its error codes. */

/** The reason why a simulation failed. */
export type SimulationErrorCode =
  /** `runUntil` timed out. */
  | "not-reached"
  /** A checker found an invariant violation. */
  | "violated"
  /** A core or a callback threw an exception, or a core requested an invalid deadline. */
  | "core-failed";

/** A simulation failure, with the information needed to reproduce it. */
export class SimulationError extends Error {
  override readonly name = "SimulationError";
  readonly code: SimulationErrorCode;
  readonly seed: number;
  /** Virtual time of the failure. */
  readonly atMs: number;
  /** The most recent timeline entries before the failure, one per line. */
  readonly lastEvents: string;

  constructor(options: {
    code: SimulationErrorCode;
    fact: string;
    seed: number;
    atMs: number;
    lastEvents: string;
    replayHint: string;
    cause?: unknown;
  }) {
    const { code, fact, seed, atMs, lastEvents, replayHint, cause } = options;
    super(
      `seed ${seed}, ${atMs.toFixed(3)} ms: ${fact}\nreplay: ${replayHint}\nlast events:\n${lastEvents}`,
      cause === undefined ? {} : { cause },
    );
    this.code = code;
    this.seed = seed;
    this.atMs = atMs;
    this.lastEvents = lastEvents;
  }
}
