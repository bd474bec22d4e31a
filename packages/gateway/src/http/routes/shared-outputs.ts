/**
 * The outputs of a service's checks, for all who ask at about the same time.
 *
 * Fetching them takes a query, which reaches every member. Clients that only read must not be able
 * to flood the cluster with those.
 */
import type { CatalogueService } from "@x/serf/services";
import { checkOutputs } from "../../agent/check-output.ts";
import type { ClusterMember, GatewayAgent } from "../../agent/gateway-agent.ts";
import type { ClusterInstance } from "../../agent/served-instances.ts";

/** How long outputs are used again while no check changes its state, in milliseconds. */
const KEPT_MS = 1_000;

/** Member → output. */
type Outputs = Promise<ReadonlyMap<string, string>>;

/** By the service and the states of its checks. */
const fetched = new WeakMap<GatewayAgent, Map<string, Outputs>>();

/** As `checkOutputs`. */
export async function sharedOutputs(
  agent: GatewayAgent,
  { name, instances }: CatalogueService<ClusterMember>,
): Promise<ReadonlyMap<ClusterInstance, string>> {
  const troubled = instances.filter(({ check }) => check !== "passing");
  const key = JSON.stringify([name, troubled.map(({ member, check }) => [member.name, check])]);
  const known = fetched.get(agent) ?? new Map<string, Outputs>();
  fetched.set(agent, known);
  let asking = known.get(key);
  if (asking === undefined) {
    asking = checkOutputs(agent, troubled)
      .then((texts) => new Map(Array.from(texts, ([{ member }, text]) => [member.name, text])))
      .finally(() => setTimeout(() => known.delete(key), KEPT_MS).unref());
    known.set(key, asking);
  }
  const outputs = await asking;
  return new Map(
    troubled.flatMap((instance) => {
      const text = outputs.get(instance.member.name);
      return text === undefined ? [] : [[instance, text]];
    }),
  );
}
