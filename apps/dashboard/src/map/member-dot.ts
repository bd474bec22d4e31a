/** The dot that represents a member on the latency map. Positions are in pixels. */
import type { MemberView } from "../model/member-view.ts";

export interface MemberDot {
  readonly name: string;
  member: MemberView;
  /** The position that the member's RTTs give it, before overlapping dots are moved apart. */
  placeX: number;
  placeY: number;
  x: number;
  y: number;
  targetX: number;
  targetY: number;
  /** When the dot appeared, on the `performance.now()` clock. */
  readonly appearedMs: number;
}
