/** The released `KeptCatalogue` and `TrustedList`, made of a list with its state. No view uses them. */
import { completing, starting } from "@x/agent/readers/internal";
import type { CatalogueReader } from "@x/services/node/internal";
import type {
  ClusterAgent,
  ClusterCatalogue,
  ClusterMember,
  ServiceList,
} from "../agent/cluster-agent.ts";
import { requireKnown } from "../agent/service-list.ts";

/** An agent's catalogue, for programs. */
export interface KeptCatalogue {
  /** Always the same object. A restart of the agent forgets nothing. */
  readonly catalogue: ClusterCatalogue;
  /** Whether the list is complete or remembered, so that what it lacks does not exist. */
  readonly isTrusted: boolean;
  /** While the first such list waits for its documents: resolves when that is over. */
  readonly starting?: Promise<void> | undefined;
  /** While the list will be complete within about a minute, whatever others do: resolves then. */
  readonly completing?: Promise<void> | undefined;
}

/** A complete or remembered list of members, for programs. */
export interface TrustedList {
  /** All members, sorted by name. */
  readonly members: readonly ClusterMember[];
  /** The names of alive members that the agent suspects. Only our agents know them. */
  readonly suspects: ReadonlySet<string>;
  /**
   * Empty, unless the agent may be cut off: the members that failed lately, with the status
   * `alive`. They are for answers that would be empty otherwise.
   */
  readonly lastResort: readonly ClusterMember[];
  /** The catalogue that it was made of, which goes on changing. Absent: port tags say everything. */
  readonly catalogue?: ClusterCatalogue;
}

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
export async function trustedList(agent: ClusterAgent, maxAgeMs?: number): Promise<TrustedList> {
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
