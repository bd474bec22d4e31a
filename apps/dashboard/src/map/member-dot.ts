/** A member on the map. */
import type { MemberView } from "../model/member-view.ts";

export interface MemberDot {
  readonly name: string;
  member: MemberView;
  /** The member's exact position, before overlap removal. */
  placeX: number;
  placeY: number;
  x: number;
  y: number;
  targetX: number;
  targetY: number;
  /** When the dot appeared, on the `performance.now()` clock. */
  readonly bornMs: number;
}
