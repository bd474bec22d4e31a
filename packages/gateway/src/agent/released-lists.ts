/** The released `KeptCatalogue` and `TrustedList`, made of a list with its state. No view uses them. */
import { completing, starting } from "@x/agent/readers/internal";
import type { CatalogueReader } from "@x/services/node/internal";
import type {
  ClusterCatalogue,
  ClusterMember,
  KeptCatalogue,
  TrustedList,
} from "./gateway-agent.ts";
import { type ListingAgent, requireKnown, type ServiceList } from "./service-list.ts";

/** The list that was last made of each catalogue. */
const LISTS = new WeakMap<ClusterCatalogue, TrustedList & { readonly revision: number }>();

/** The result of `GatewayAgent.catalogue`. It changes by itself. */
export function keptCatalogue(reader: CatalogueReader<ClusterMember>): KeptCatalogue {
  return {
    catalogue: reader.catalogue,
    get isTrusted() {
      return reader.state !== "unknown";
    },
    get starting() {
      return starting(reader);
    },
    get completing() {
      return completing(reader);
    },
  };
}

/** The result of `GatewayAgent.trusted`. */
export async function trustedList(agent: ListingAgent, maxAgeMs?: number): Promise<TrustedList> {
  const list = await agent.serviceList(maxAgeMs);
  if (list.state === "unknown") await list.whenFetched(Infinity);
  requireKnown(list, agent);
  return toTrustedList(list);
}

/** @returns the same object as before if nothing has changed. */
export function toTrustedList({ catalogue }: ServiceList): TrustedList {
  const { revision, suspects } = catalogue;
  const last = LISTS.get(catalogue);
  if (last?.revision === revision && last.suspects === suspects) return last;
  const lastResort = catalogue.presumedAlive().map((member) => ({ ...member, status: "alive" }));
  const list = { members: catalogue.members(), suspects, lastResort, catalogue, revision };
  LISTS.set(catalogue, list);
  return list;
}
