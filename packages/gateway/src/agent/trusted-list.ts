/** The list of members on which traffic may depend, for any `GatewayAgent`. */
import { RpcError } from "@x/agent/rpc-client";
import type { ClusterMember, GatewayAgent, TrustedList } from "./gateway-agent.ts";

/** The last list of each agent that has no `trusted` of its own. */
const LAST_LISTS = new WeakMap<GatewayAgent, TrustedList>();

/**
 * The current list, or the last one that could be trusted while the agent is not ready.
 *
 * @param maxAgeMs - how old the current list may be. Default: a few milliseconds.
 * @returns the same object as before if nothing has changed.
 * @throws {RpcError} with the reason, if no list could be trusted so far.
 */
export async function trustedList(agent: GatewayAgent, maxAgeMs?: number): Promise<TrustedList> {
  if (agent.trusted !== undefined) return agent.trusted(maxAgeMs);
  const last = LAST_LISTS.get(agent);
  const { isReady, fault } = agent.link;
  if (!isReady) return last ?? refuseWithoutList(fault);
  const members = await agent.members(maxAgeMs);
  const list = members === last?.members ? last : plainList(members);
  LAST_LISTS.set(agent, list);
  return list;
}

/** A list without suspects, of an agent that is not cut off. */
export function plainList(members: readonly ClusterMember[]): TrustedList {
  return { members, suspects: new Set(), lastResort: [] };
}

/** @throws {RpcError} always. */
export function refuseWithoutList(fault: string): never {
  throw new RpcError("dial-failed", `No list of members can be trusted yet: ${fault}`);
}
