import type { Coordinate } from "./coordinate.ts";

/**
 * How observations move a position. There are two implementations: `reference-update-rule.ts`, equal to the
 * reference to the last bit, and `refined-update-rule.ts`, the default.
 */
export interface UpdateRule {
  /**
   * Moves the position by one checked and filtered observation. The index of a member is small and stable.
   */
  observe(memberIndex: number, other: Coordinate, rttSeconds: number): void;
  /** Forgets the samples of this member. Its index may then belong to another one. */
  forget(memberIndex: number): void;
  /** Called when the position was set back to the origin. */
  handleReset(): void;
  /** Called when the caller has set the position. */
  handlePlaced(): void;
}

/** Shorter RTTs count as this, so that errors stay finite. Source: coordinates specification §1, ε. */
export const RTT_MIN_SECONDS = 1e-6;
