/**
 * Converts a `ServiceList` to `KeptCatalogue` and `TrustedList`, the public types that are kept for
 * backward compatibility.
 */
import { whenSettled, whenLoaded } from "@x/agent/internal";
import type { CatalogueReader } from "@x/services/node/internal";
import type {
  ClusterAgent,
  ClusterCatalogue,
  ClusterMember,
  ListReader,
  ServiceList,
} from "../agent/cluster-agent.ts";
import { listOf, requireKnown } from "../agent/list-state-policy.ts";

/** An agent's service catalogue, and whether it can be trusted yet. */
export interface KeptCatalogue {
  /** The catalogue, which is updated in place. Its contents survive an agent restart. */
  readonly catalogue: ClusterCatalogue;
  /**
   * Whether the catalogue's list state is `complete` or `remembered`. If so, a service or member
   * that is not in the catalogue can be reported as non-existent.
   */
  readonly isTrusted: boolean;
  /**
   * A promise that resolves when the initial wait for service documents ends. It is present only at
   * startup, while the catalogue is still loading and cannot be trusted yet.
   */
  readonly starting?: Promise<void> | undefined;
  /**
   * Present while the service list is incomplete for a temporary reason: the agent knows only
   * itself, or service documents are outstanding. The promise resolves once neither applies, which
   * takes about a minute at most, even if no peer responds.
   */
  readonly completing?: Promise<void> | undefined;
  /** @internal */
  readonly hold?: ListReader["hold"];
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
   * The members to fall back to if a response would otherwise be empty. These members failed
   * recently, but are listed here with the status `alive`. The array is empty unless the agent may
   * be partitioned.
   */
  readonly lastResort: readonly ClusterMember[];
  /**
   * The catalogue from which this list was built, which keeps being updated. If it is absent,
   * services are derived from the members' port tags alone.
   */
  readonly catalogue?: ClusterCatalogue;
}

/** Caches the most recent `TrustedList` for each catalogue. */
const LISTS = new WeakMap<ClusterCatalogue, TrustedList & { readonly revision: number }>();

/** Creates the live view that `GatewayAgent.catalogue` returns. */
export function keptCatalogue(reader: CatalogueReader<ClusterMember>): KeptCatalogue {
  return {
    catalogue: reader.catalogue,
    hold: reader.hold,
    get isTrusted() {
      return reader.state !== "unknown";
    },
    get starting() {
      return whenLoaded(reader);
    },
    get completing() {
      return whenSettled(reader);
    },
  };
}

/**
 * Implements `GatewayAgent.trusted`: waits for pending service documents if the list is unknown,
 * and rejects if it is still unknown afterwards.
 */
export async function trustedList(agent: ClusterAgent, maxAgeMs?: number): Promise<TrustedList> {
  const list = await listOf(agent, { maxAgeMs, waitMs: Infinity });
  requireKnown(list, agent);
  return toTrustedList(list);
}

/**
 * Converts a `ServiceList` to a `TrustedList`. The result is cached until the catalogue changes.
 */
export function toTrustedList({ catalogue }: ServiceList): TrustedList {
  const { revision, suspects } = catalogue;
  const last = LISTS.get(catalogue);
  if (last?.revision === revision && last.suspects === suspects) return last;
  const lastResort = catalogue.presumedAlive().map((member) => ({ ...member, status: "alive" }));
  const list = { members: catalogue.members(), suspects, lastResort, catalogue, revision };
  LISTS.set(catalogue, list);
  return list;
}
