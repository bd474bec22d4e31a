import type { Coordinate } from "./coordinate.ts";

/**
 * A strategy for updating the position from observations. `hashicorp-update-rule.ts` matches
 * HashiCorp Serf bit for bit, and `refined-update-rule.ts` is the default.
 */
export interface UpdateRule {
  /**
   * Applies a validated, filtered observation. `memberIndex` is assigned by `LatencyFilter`.
   */
  observe(memberIndex: number, other: Coordinate, rttSeconds: number): void;
  /** Drops a member's samples, so that its index can be reused. */
  forget(memberIndex: number): void;
  /** Called when the position was set back to the origin. */
  handleReset(): void;
  /** Called after the application has set the position with `setCoordinate` or `restore`. */
  handleCoordinateSet(): void;
}

/**
 * RTTs are clamped to this minimum to keep relative errors finite. Source: coordinates
 * specification §1, ε.
 */
export const RTT_MIN_SECONDS = 1e-6;
