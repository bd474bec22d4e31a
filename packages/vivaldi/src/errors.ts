/**
 * Validation results.
 *
 * Bad input from peers, clocks or files produces a rejection result instead of an exception.
 * Programming errors, such as out-of-range options or comparing coordinates of different
 * dimensionality, throw a `RangeError`.
 */

/**
 * The reason why a coordinate or RTT was rejected. No reasons will be added.
 *
 * - `dimension-mismatch`: the vector is missing or has the wrong length;
 * - `not-finite`: a field is missing, non-numeric, NaN or infinite;
 * - `out-of-bounds`: finite, but impossible in a real network (only with a `defence`);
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

/** A shared result object, which avoids an allocation per observation. */
export const ACCEPTED: Outcome = Object.freeze({ kind: "accepted" });
