/**
 * Detects a drain that ends too early, while `serf drain` is still waiting for in-flight requests.
 */
import type { RpcClient } from "@x/agent/rpc-client";
import { type CatalogueView, drainReason, type DrainTarget } from "@x/services";
import { covers, drainOf, findById } from "@x/services/internal";

/**
 * Watches a drain of the local member for as long as the catalogue is updated.
 *
 * @returns a function that returns when the drain was first seen to have ended, in the time of
 *   `performance.now`, or `Infinity`. The result stays even if the drain is started again, because
 *   new requests may have arrived in between.
 */
export function watchDrain(catalogue: CatalogueView, target: DrainTarget): () => number {
  // The drain may not be in the catalogue yet, for example while the member's service document is
  // being fetched. Wait for the drain to appear before setting `endedMs`, which is never reset.
  let hasStarted = !isUndrained(catalogue, target);
  let endedMs = Infinity;
  catalogue.subscribe(() => {
    if (!isUndrained(catalogue, target)) hasStarted = true;
    else if (hasStarted) endedMs = Math.min(endedMs, performance.now());
  });
  return () => Math.min(endedMs, isUndrained(catalogue, target) ? performance.now() : Infinity);
}

/**
 * Asks the agent whether one of its drains covers the target. Unlike the catalogue, this also works
 * for an instance that awaits its first health check, or has yet to be registered again.
 */
export async function isDrained(client: RpcClient, { service, id }: DrainTarget): Promise<boolean> {
  if (id === undefined) {
    // HashiCorp Serf cannot list its drains.
    const { tags = {} } = await client.stats();
    return drainReason(tags, service) !== undefined;
  }
  const { instances, drains } = await client.services.list();
  // The list omits the instance of a `role` tag, whose ID is the name of its service.
  return drainOf(findById(instances, id) ?? { id, service: id }, drains) !== undefined;
}

/**
 * Returns whether the target of a drain (the local member, a service or an instance) can receive
 * traffic again. This requires that the target is not drained and still exists, so the result is
 * false for a deregistered instance.
 */
function isUndrained(catalogue: CatalogueView, target: DrainTarget): boolean {
  const member = catalogue.member(catalogue.self);
  if (member?.status !== "alive") return false;
  if (target.service === undefined && target.id === undefined)
    return drainReason(member.tags, undefined) === undefined;
  return catalogue
    .instancesOn(member.name)
    .some((instance) => covers(target, instance) && instance.state !== "draining");
}
