/** Assembles the gossip components and selects the eager or standard strategy. */
import type { CoreContext } from "../../core-context.ts";
import { Dissemination } from "../dissemination.ts";
import { GossipQueue } from "../gossip-queue.ts";
import { PacketSender } from "../packet-sender.ts";
import { EagerPeers } from "../eager-peers.ts";
import { EagerGossip } from "./eager-gossip.ts";
import { StandardGossip } from "./standard-gossip.ts";

/**
 * Creates the gossip layer, with the eager or standard strategy as the options require.
 *
 * @param catchUp - schedules an extra push/pull. Called after a mass join.
 */
export function createGossip(
  context: CoreContext,
  catchUp: (nowMs: number) => void,
): Dissemination {
  const broadcasts = new GossipQueue(context);
  const sender = new PacketSender(context);
  const eagerPeers = new EagerPeers(context);
  const strategy = eagerPeers.isLocalEager
    ? new EagerGossip(context, { broadcasts, sender, eagerPeers }, catchUp)
    : new StandardGossip();
  return new Dissemination(context, { broadcasts, sender, eagerPeers, strategy });
}
