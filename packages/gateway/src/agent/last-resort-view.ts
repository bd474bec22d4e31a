/**
 * Helpers for last-resort routing, which falls back to instances or members that are normally
 * excluded when no healthy ones are left.
 */
import { type Instance, isDrained } from "@x/services";
import { wouldBeUsable } from "@x/services/internal";
import type { ClusterCatalogue, ClusterMember } from "./cluster-agent.ts";

export type ClusterInstance = Instance<ClusterMember>;

/**
 * Returns an instance as clients should see it when it receives traffic. An instance on a failed
 * member can receive traffic as a last resort. In that case, it is shown with its last known health
 * check state instead of `failed`.
 */
export function asServed(instance: ClusterInstance): ClusterInstance {
  return instance.state === "failed" ? { ...instance, state: instance.check } : instance;
}

/**
 * Returns the members to fall back to when no live member matches a request. These are the members
 * that recently failed or went missing, but may still be alive across a partition. A member is left
 * out if it is drained, or if it has a drained or critical instance.
 */
export function lastResortMembers(catalogue: ClusterCatalogue): readonly ClusterMember[] {
  return catalogue
    .presumedAlive()
    .filter(
      (member) => !isDrained(member) && catalogue.instancesOn(member.name).every(wouldBeUsable),
    );
}
