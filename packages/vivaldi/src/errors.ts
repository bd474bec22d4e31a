/**
 * The results of checks.
 *
 * Input from other members, clocks or files is checked, and a result says whether it was accepted. It never
 * throws. Mistakes of the caller throw a `RangeError`: invalid options, or a distance between spaces of
 * different dimensions.
 */

/**
 * The reason why a coordinate or RTT was rejected. No reasons will be added.
 *
 * - `dimension-mismatch`: the vector is missing, or has another length than ours;
 * - `not-finite`: some number is missing, NaN or infinite, or is no number;
 * - `out-of-bounds`: finite, but impossible in a real network (only with a `defence`);
 * - `rtt-out-of-range`: the RTT is negative, NaN or above 10 s, most often because the clock was changed.
 *
 * Source: coordinates specification §4 step 1, §10 numbers 1 to 3.
 */
export type RejectionReason =
  | "dimension-mismatch"
  | "not-finite"
  | "out-of-bounds"
  | "rtt-out-of-range";

/** Whether an input was accepted. A refused one changes nothing. */
export type Outcome =
  | { readonly kind: "accepted" }
  | { readonly kind: "rejected"; readonly reason: RejectionReason };

/** One frozen value for all accepted inputs, because there may be hundreds of thousands per second. */
export const ACCEPTED: Outcome = Object.freeze({ kind: "accepted" });
