/**
 * Sends news only in regular rounds and on pings and acks, as the reference does.
 *
 * This is not the reference's protocol. Our rules outside the policy still apply: which news goes first, what
 * a suspect is told, and the others that DEVIATIONS.md lists.
 *
 * Source: SWIM §4.1; behaviour specification §7.
 */
import type { GossipStrategy } from "../gossip-strategy.ts";

/** Adds nothing to rounds, pings and acks. */
export class StandardGossip implements GossipStrategy {
  readonly lastBurstMs: number = -Infinity;
  readonly takesFreshBroadcasts = false;

  updateQueued(): void {}
  userBroadcastsQueued(): void {}
  packetReceived(): void {}

  roundBegins(): boolean {
    return true;
  }
}
