/** Finds members that are listed as alive but do not acknowledge a ping query. */
import { RpcError } from "@x/agent/rpc-client";
import type { ClusterAgent } from "./cluster-agent.ts";

/** How long members have to acknowledge the query, in milliseconds. */
const ACK_TIMEOUT_MS = 1_500;

/**
 * Asks alive members for an ack, as `serf reachability` does.
 *
 * @param nodes - the members to ask. An empty array selects all members.
 * @returns the names of the members that sent no ack, or an empty array if the query fails.
 */
export async function findUnresponsiveMembers(
  agent: ClusterAgent,
  nodes: readonly string[] = [],
): Promise<readonly string[]> {
  try {
    const replies = await agent.query({
      name: "_serf_ping",
      payload: undefined,
      nodes,
      tags: {},
      ack: true,
      relayFactor: 0,
      timeoutMs: ACK_TIMEOUT_MS,
    });
    const silent = new Set(replies.asked);
    for await (const { from } of replies) {
      silent.delete(from);
      if (silent.size === 0) break;
    }
    replies.close();
    return [...silent];
  } catch (error) {
    if (error instanceof RpcError) return [];
    throw error;
  }
}
