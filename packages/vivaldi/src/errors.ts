/**
 * Validation results.
 *
 * Bad input from peers, clocks or files produces a rejection result instead of an exception.
 * Programming errors, such as out-of-range options or comparing coordinates of different
 * dimensionality, throw a `RangeError`.
 */

/**
 * The reason why a coordinate or RTT was rejected. Later versions will not add reasons.
 *
 * - `dimension-mismatch`: the vector is missing or has the wrong length;
 * - `not-finite`: a field is missing, non-numeric, NaN or infinite;
 * - `out-of-bounds`: the coordinate is finite but impossible in a real network (checked only if the
 *   `defence` option is set);
 * - `rtt-out-of-range`: the RTT is negative, NaN or above 10 s, most often because the clock was
 *   changed.
 *
 * Source: coordinates specification §4 step 1, §10 numbers 1 to 3.
 */
export type RejectionReason =
  | "dimension-mismatch"
  | "not-finite"
  | "out-of-bounds"
  | "rtt-out-of-range";

/** Whether an input was accepted. Rejected input leaves the coordinate unchanged. */
export type Outcome =
  | { readonly kind: "accepted" }
  | { readonly kind: "rejected"; readonly reason: RejectionReason };

/** The result for accepted input. One object is shared, to avoid an allocation per observation. */
export const ACCEPTED: Outcome = Object.freeze({ kind: "accepted" });
