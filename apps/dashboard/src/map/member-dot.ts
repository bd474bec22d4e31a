/** A member on the map. */
import type { MemberView } from "../model/member-view.ts";

export interface MemberDot {
  readonly name: string;
  member: MemberView;
  /** Its member's place. The dot itself may be beside it. */
  placeX: number;
  placeY: number;
  x: number;
  y: number;
  targetX: number;
  targetY: number;
  /** When the dot appeared, in the time of the animation. */
  readonly bornMs: number;
}
