/** Looks up instances by ID, and formats names for messages. */
import type { InstanceFields } from "./instance.ts";
import { isSameService } from "./service-tags.ts";

/** The fields by which an API call can identify an instance. */
export type NamedInstance = Pick<InstanceFields, "service" | "id">;

/** Quotes a name if it contains spaces or special characters. */
export function quoteIfNeeded(name: string): string {
  return /^[\w.:-]+$/.test(name) ? name : JSON.stringify(name);
}

/**
 * Finds an instance by ID. IDs are case-sensitive, except that an ID equal to the service name is
 * matched case-insensitively, like the name itself.
 */
export function findById<Found extends NamedInstance>(
  instances: readonly Found[],
  id: string,
): Found | undefined {
  return (
    instances.find((each) => each.id === id) ??
    instances.find((each) => isSameService(each.id, each.service) && isSameService(each.id, id))
  );
}
