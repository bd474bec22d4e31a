/**
 * Standard gossip: broadcasts are sent only in periodic rounds and by piggybacking, as in
 * memberlist.
 *
 * The other differences from memberlist in DEVIATIONS.md still apply, such as message priorities
 * and direct notification of suspects.
 *
 * Source: SWIM §4.1; behaviour specification §7.
 */
import type { GossipStrategy } from "../gossip-strategy.ts";

/** A no-op strategy. */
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
