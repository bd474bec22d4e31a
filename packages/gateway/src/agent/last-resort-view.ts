/** Turns what the catalogue has decided into what lists for traffic show. */
import { type Instance, isDrained } from "@x/serf/services";
import { wouldBeUsable } from "@x/services/internal";
import type { ClusterCatalogue, ClusterMember } from "./cluster-agent.ts";

export type ClusterInstance = Instance<ClusterMember>;

/** An instance of a failed member that gets traffic has the state that it had when the member failed. */
export function asServed(instance: ClusterInstance): ClusterInstance {
  return instance.state === "failed" ? { ...instance, state: instance.check } : instance;
}

/**
 * For lists of whole members that would be empty otherwise: those that are presumed alive, if nothing
 * of them was drained or critical.
 */
export function lastResortMembers(catalogue: ClusterCatalogue): readonly ClusterMember[] {
  return catalogue
    .presumedAlive()
    .filter(
      (member) => !isDrained(member) && catalogue.instancesOn(member.name).every(wouldBeUsable),
    );
}
