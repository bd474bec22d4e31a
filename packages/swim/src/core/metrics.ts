/**
 * The metrics that a member exposes to the application.
 *
 * Each packet produces several samples, so samples use a direct callback instead of report objects.
 * Metrics never affect protocol behaviour.
 */

/** The metrics emitted by the membership layer. Metrics that count occurrences have the value 1. */
export type SwimQuantity =
  /** A membership update was accepted. */
  | "alive-accepted"
  | "suspect-accepted"
  | "dead-accepted"
  /** How long a regular probe took, from the ping to the result. */
  | "probe-ms"
  /** A regular probe began while the health score was above 0. */
  | "unhealthy-probe"
  /** A suspect was declared dead with fewer confirmations than expected. */
  | "unconfirmed-death"
  /** Markers for timing a gossip round, emitted synchronously around it with the value 0. */
  | "gossip-begun"
  | "gossip-ended"
  /** The duration of a push/pull initiated by this member, including the merge. */
  | "push-pull-ms"
  /** The encoded size of the push/pull state that was sent or received. */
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

/** Runs a gossip round between start and end markers, so that the listener can time it. */
export function measureGossip(
  measure: (quantity: SwimQuantity, value: number) => void,
  round: () => void,
): void {
  measure("gossip-begun", 0);
  round();
  measure("gossip-ended", 0);
}
