/** Looks up the drain of exactly one target in the list of the agent that hosts the target. */
import type { Drain, DrainTarget } from "@x/services";
import { covers, findById, targetKey } from "@x/services/internal";
import type { LocalList } from "../connection/instance-health.ts";

/** Returns the target under which the agent records a drain of `given`. */
export function resolveTarget({ instances }: LocalList, given: DrainTarget): DrainTarget {
  if (given.id === undefined) return given;
  const named = findById(instances, given.id);
  if (named !== undefined) return { id: named.id };
  // The list omits an instance that comes from a tag. Its ID is the name of its service, and the
  // agent drains that service.
  const service = { service: given.id };
  return instances.some((each) => covers(service, each)) ? given : service;
}

/** Returns the drain that a new drain of `given` would replace, and that `-off` would end. */
export function findDrain(list: LocalList, given: DrainTarget): Drain | undefined {
  const key = targetKey(resolveTarget(list, given));
  return list.drains.find((drain) => targetKey(drain) === key);
}
