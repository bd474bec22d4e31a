/** Fetches the last output of checks from the members that run them. */
import { RpcError } from "@x/agent/rpc-client";
import { fetchCheckOutputs } from "@x/agent/services";
import type { ServiceInstance } from "@x/serf/services";
import type { GatewayAgent } from "./gateway-agent.ts";

/**
 * Asks for the outputs of those instances whose member is alive and whose check does not pass. An
 * output is text from another member: escape it before you show it.
 *
 * @returns no entry for an instance that did not answer, and none at all while the agent is away.
 */
export async function checkOutputs<Instance extends ServiceInstance>(
  agent: GatewayAgent,
  instances: readonly Instance[],
): Promise<ReadonlyMap<Instance, string>> {
  try {
    return await fetchCheckOutputs(instances, ({ filterTags, filterNodes = [], ...query }) =>
      agent.query({ ...query, nodes: filterNodes, tags: filterTags, ack: false, relayFactor: 0 }),
    );
  } catch (error) {
    if (error instanceof RpcError) return new Map();
    throw error;
  }
}
