/** Makes a catalogue of the lists of members that programs may still pass. */
import { Catalogue } from "@x/services/internal";
import type { ClusterCatalogue, ClusterMember, ServiceList } from "../agent/cluster-agent.ts";
import type { TrustedList } from "./released-lists.ts";

/** What a template is made of. */
export type TemplateInput = Pick<ServiceList, "catalogue"> | readonly ClusterMember[] | TrustedList;

/** The catalogue of a list. One that a program has made by itself has only port tags. */
export function catalogueOf(list: TemplateInput): ClusterCatalogue {
  if ("catalogue" in list && list.catalogue !== undefined) return list.catalogue;
  const catalogue = new Catalogue<ClusterMember>();
  takeList(catalogue, list as readonly ClusterMember[] | TrustedList);
  return catalogue;
}

/** A list has a last resort if its reader, whose name it does not tell, suspects all who are left. */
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
