/** Applies the catalogue's last resort (fallback) to lists that are used to route traffic. */
import { type Instance, isDrained } from "@x/serf/services";
import { wouldBeUsable } from "@x/services/internal";
import type { ClusterCatalogue, ClusterMember } from "./cluster-agent.ts";

export type ClusterInstance = Instance<ClusterMember>;

/**
 * Returns an instance as clients should see it. An instance on a failed member can be served as a
 * last resort, so its state `failed` is replaced by its last known health check state.
 */
export function asServed(instance: ClusterInstance): ClusterInstance {
  return instance.state === "failed" ? { ...instance, state: instance.check } : instance;
}

/**
 * Returns the fallback for an empty member list: members that are presumed alive, are not drained,
 * and have no drained or critical instance.
 */
export function lastResortMembers(catalogue: ClusterCatalogue): readonly ClusterMember[] {
  return catalogue
    .presumedAlive()
    .filter(
      (member) => !isDrained(member) && catalogue.instancesOn(member.name).every(wouldBeUsable),
    );
}
