/** Finds the services that a drain leaves without a usable instance. */
import { emptyServices } from "@x/agent/internal";
import type { DrainTarget } from "@x/services";
import { emptyServiceWarning } from "@x/services/internal";
import type { FollowedServices } from "@x/services/node";

/**
 * Returns a message for each drained service that has no usable instance left. Returns no messages
 * if the local catalogue is incomplete, because the load balancers may know of instances that this
 * agent does not.
 */
export function emptyServiceErrorsIfComplete(
  services: FollowedServices,
  target: DrainTarget,
): string[] {
  return services.incomplete === "" ? lastInstanceWarnings(services, target) : [];
}

/** Returns a warning for each drained service that has no usable instance in the catalogue. */
export function lastInstanceWarnings(services: FollowedServices, target: DrainTarget): string[] {
  const { self } = services;
  if ([...services.missingDocuments()].some(({ members }) => members.has(self))) {
    return [
      "not all instances of this member are known yet: run 'serf services' to see which instances remain usable.",
    ];
  }
  return emptyServices(services, { ...target, member: self }).map((name) =>
    emptyServiceWarning(name),
  );
}
