/** Detects that a drain ends while `serf drain` is still waiting for in-flight requests. */
import { type CatalogueView, covers, drainReason, type DrainTarget } from "@x/services/internal";

/**
 * Watches a drain of the local member for as long as the catalogue is updated.
 *
 * @returns a function that tells whether the drain has ended. Starting the drain again does not reset
 *   the result, because new requests may have arrived in between.
 */
export function watchDrain(catalogue: CatalogueView, target: DrainTarget): () => boolean {
  // The catalogue may not show the drain yet, for example while a service document is being fetched.
  let hasStarted = !isUndrained(catalogue, target);
  let hasEnded = false;
  catalogue.subscribe(() => {
    if (isUndrained(catalogue, target)) hasEnded ||= hasStarted;
    else hasStarted = true;
  });
  return () => hasEnded || isUndrained(catalogue, target);
}

/**
 * Returns whether the target can receive traffic. A deregistered instance loses its drain, but does
 * not count as undrained because it receives no traffic.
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
