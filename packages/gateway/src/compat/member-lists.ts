/**
 * Converts member lists to catalogues, for public functions that accept member lists for backward
 * compatibility.
 */
import { Catalogue } from "@x/services";
import type { ClusterCatalogue, ClusterMember, ServiceList } from "../agent/cluster-agent.ts";
import type { TrustedList } from "./released-lists.ts";

/** The cluster state from which a template is rendered. */
export type TemplateInput = Pick<ServiceList, "catalogue"> | readonly ClusterMember[] | TrustedList;

/** Returns the list's catalogue, or builds a catalogue from the members' port tags. */
export function catalogueOf(list: TemplateInput): ClusterCatalogue {
  if ("catalogue" in list && list.catalogue !== undefined) return list.catalogue;
  const catalogue = new Catalogue<ClusterMember>();
  takeList(catalogue, list as readonly ClusterMember[] | TrustedList);
  return catalogue;
}

/**
 * Loads a member list into a catalogue.
 *
 * If `list.lastResort` is not empty, the agent may be partitioned, and the catalogue should fall
 * back to recently failed members. To trigger that fallback, this function marks every member as
 * suspected, which the catalogue takes as a sign of a partition.
 */
export function takeList(
  catalogue: Catalogue<ClusterMember>,
  list: readonly ClusterMember[] | TrustedList,
): void {
  const { members, suspects = [], lastResort = [] } = "members" in list ? list : { members: list };
  const reader =
    lastResort.length === 0
      ? { self: "", suspects }
      : { self: "(unknown)", suspects: members.map(({ name }) => name) };
  catalogue.update({ ...reader, members, isComplete: true }, performance.now());
}
