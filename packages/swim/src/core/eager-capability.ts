/**
 * The protocol version by which a member advertises eager gossip. Unlike an extra key in the alive
 * message, the version survives forwarding by memberlist. `gossip/eager-peers.ts` reads it.
 *
 * Deviation: memberlist announces the version that is configured.
 */
import type { SwimOptions } from "../swim-options.ts";

/** The protocol version that HashiCorp Serf announces, and the default of memberlist. */
export const STANDARD_PROTOCOL_VERSION = 2;

/**
 * The protocol version that an eager member announces in place of version 2. Both behave alike,
 * because memberlist enables the features of later versions by a peer's maximum version.
 */
export const EAGER_PROTOCOL_VERSION = 3;

/** Whether these options enable eager gossip. Disabling gossip rounds disables it too. */
export function usesEagerGossip(options: SwimOptions): boolean {
  return options.eagerGossip && options.gossipFanout > 0 && options.gossipIntervalMs > 0;
}

/** The current protocol version in the local member's alive messages. */
export function announcedProtocolVersion(options: SwimOptions): number {
  const { protocolVersion } = options;
  return protocolVersion === STANDARD_PROTOCOL_VERSION && usesEagerGossip(options)
    ? EAGER_PROTOCOL_VERSION
    : protocolVersion;
}
