/**
 * Converts a `ServiceList` to `KeptCatalogue` and `TrustedList`, the public types that are kept for
 * backward compatibility.
 */
import { completing, starting } from "@x/agent/readers/internal";
import type { CatalogueReader } from "@x/services/node/internal";
import type {
  ClusterAgent,
  ClusterCatalogue,
  ClusterMember,
  ServiceList,
} from "../agent/cluster-agent.ts";
import { requireKnown } from "../agent/list-state-policy.ts";

/** An agent's service catalogue, and whether it can be trusted yet. */
export interface KeptCatalogue {
  /** The catalogue, which is updated in place. Its contents survive an agent restart. */
  readonly catalogue: ClusterCatalogue;
  /**
   * Whether the list is complete or remembered, in which case an unlisted entry can be treated as
   * non-existent.
   */
  readonly isTrusted: boolean;
  /**
   * Set at startup, while the catalogue cannot be trusted until service documents have been
   * fetched. Resolves when the wait for those documents ends.
   */
  readonly starting?: Promise<void> | undefined;
  /**
   * Set while the list is certain to become complete within about a minute, regardless of peers.
   * Resolves when it does.
   */
  readonly completing?: Promise<void> | undefined;
}

/**
 * A member list that can be trusted for routing traffic, because its list state is `complete` or
 * `remembered`.
 */
export interface TrustedList {
  /** All members, sorted by name. */
  readonly members: readonly ClusterMember[];
  /**
   * The names of live members that the agent suspects. HashiCorp Serf agents do not expose these.
   */
  readonly suspects: ReadonlySet<string>;
  /**
   * Recently failed members, shown as `alive`, as a fallback for responses that would otherwise be
   * empty. Populated only while the agent may be partitioned.
   */
  readonly lastResort: readonly ClusterMember[];
  /**
   * The live catalogue from which this list was built. If absent, port tags are the only source of
   * service data.
   */
  readonly catalogue?: ClusterCatalogue;
}

/** Caches the most recent `TrustedList` for each catalogue. */
const LISTS = new WeakMap<ClusterCatalogue, TrustedList & { readonly revision: number }>();

/** Creates the live view that `GatewayAgent.catalogue` returns. */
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

/**
 * Implements `GatewayAgent.trusted`: waits for pending service documents if the list is unknown,
 * and rejects if it is still unknown afterwards.
 */
export async function trustedList(agent: ClusterAgent, maxAgeMs?: number): Promise<TrustedList> {
  const list = await agent.serviceList(maxAgeMs);
  if (list.state === "unknown") await list.whenFetched(Infinity);
  requireKnown(list, agent);
  return toTrustedList(list);
}

/** Converts a service list. Returns the same object as before if nothing has changed. */
export function toTrustedList({ catalogue }: ServiceList): TrustedList {
  const { revision, suspects } = catalogue;
  const last = LISTS.get(catalogue);
  if (last?.revision === revision && last.suspects === suspects) return last;
  const lastResort = catalogue.presumedAlive().map((member) => ({ ...member, status: "alive" }));
  const list = { members: catalogue.members(), suspects, lastResort, catalogue, revision };
  LISTS.set(catalogue, list);
  return list;
}
