/**
 * Numbers for the metrics of the program that runs a member.
 *
 * They are passed by a function call and not as reports, because there are several for each packet. The
 * protocol does not depend on them.
 */

/** The metrics emitted by the membership layer. For an event the value is 1. */
export type SwimQuantity =
  /** A membership update was accepted. */
  | "alive-accepted"
  | "suspect-accepted"
  | "dead-accepted"
  /** How long a regular probe took, from the ping to the result. */
  | "probe-ms"
  /** A regular probe began while the health score was above 0. */
  | "unhealthy-probe"
  /** A suspect was declared dead with too few confirmations. */
  | "unconfirmed-death"
  /** A gossip round began and ended, within one call of the core. The value of both is 0. */
  | "gossip-begun"
  | "gossip-ended"
  /** The duration of a push/pull initiated by this member, including the merge. */
  | "push-pull-ms"
  /** The size of an encoded state that was sent or received. */
  | "state-sent-bytes"
  | "state-received-bytes"
  /** How many members are in each state; measured whenever this member sends its state. */
  | "alive-members"
  | "suspect-members"
  | "dead-members"
  | "left-members";

/** The metrics emitted by the sockets. */
export type TrafficQuantity =
  | "datagram-sent-bytes"
  | "datagram-received-bytes"
  | "stream-sent-bytes"
  | "stream-dialled"
  | "stream-accepted";

/** Lets the listener measure how long one round of gossip takes. */
export function measureGossip(
  measure: (quantity: SwimQuantity, value: number) => void,
  round: () => void,
): void {
  measure("gossip-begun", 0);
  round();
  measure("gossip-ended", 0);
}
