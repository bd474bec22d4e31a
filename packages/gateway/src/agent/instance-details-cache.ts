/**
 * What members tell of their instances only when they are asked: outputs of checks, holds and drains.
 *
 * Fetching that takes queries, which may reach every member. Clients that only read must not be able
 * to flood the cluster with those, so all who ask at about the same time share them.
 */
import { RpcError } from "@x/agent/rpc-client";
import { fetchInstanceDetails, type InstanceDetails } from "@x/agent/readers/internal";
import type { ClusterAgent } from "./cluster-agent.ts";
import type { ClusterInstance } from "./last-resort-view.ts";

/** How long details are used again while no state changes, in milliseconds. */
const CACHE_TTL_MS = 1_000;
/** Each instance may take a query, so the details of many are kept longer, up to five times as long. */
const CACHE_TTL_PER_INSTANCE_MS = 50;

/** In the order of the instances that were asked for. */
type Details = Promise<readonly (InstanceDetails | undefined)[]>;

/** By the instances and their states. The first key is the same for every view of an agent. */
const cache = new WeakMap<ClusterAgent["events"], Map<string, Details>>();

/**
 * The details of those instances that do not pass or are drained. Their texts come from other members:
 * escape them before you show them.
 *
 * @returns no entry for an instance that did not answer, and none at all while the agent is away.
 */
export async function instanceDetails(
  agent: ClusterAgent,
  instances: readonly ClusterInstance[],
): Promise<ReadonlyMap<ClusterInstance, InstanceDetails>> {
  const notable = instances.filter(({ state }) => state !== "passing");
  const key = JSON.stringify(
    notable.map(({ member, id, state, check, withheld }) => [
      member.name,
      id,
      state,
      check,
      withheld,
    ]),
  );
  const known = cache.get(agent.events) ?? new Map<string, Details>();
  cache.set(agent.events, known);
  let asking = known.get(key);
  if (asking === undefined) {
    const keptMs = Math.min(
      Math.max(CACHE_TTL_MS, notable.length * CACHE_TTL_PER_INSTANCE_MS),
      5 * CACHE_TTL_MS,
    );
    asking = queryDetails(agent, notable).finally(() =>
      setTimeout(() => known.delete(key), keptMs).unref(),
    );
    known.set(key, asking);
  }
  const answers = await asking;
  return new Map(
    notable.flatMap((instance, index) => {
      const details = answers[index];
      return details === undefined ? [] : [[instance, details]];
    }),
  );
}

async function queryDetails(agent: ClusterAgent, instances: readonly ClusterInstance[]): Details {
  try {
    const details = await fetchInstanceDetails(instances, ({ filterTags, filterNodes, ...query }) =>
      agent.query({
        ...query,
        nodes: filterNodes ?? [],
        tags: filterTags,
        ack: false,
        relayFactor: 0,
      }),
    );
    return instances.map((instance) => details.get(instance));
  } catch (error) {
    if (error instanceof RpcError) return [];
    throw error;
  }
}
