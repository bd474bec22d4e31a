/** How an instance is found by its id, and how a name is written for people. */
import type { InstanceFields } from "./instance.ts";
import { isSameService } from "./service-tags.ts";

/** An instance, as far as a call can name it. */
export type NamedInstance = Pick<InstanceFields, "service" | "id">;

/** A name as it is if it is one plain word, and in quotes otherwise. */
export function quoteIfNeeded(name: string): string {
  return /^[\w.:-]+$/.test(name) ? name : JSON.stringify(name);
}

/** An id that only repeats the name of its service is a name too, so capitals make no difference. */
export function findById<Found extends NamedInstance>(
  instances: readonly Found[],
  id: string,
): Found | undefined {
  return (
    instances.find((each) => each.id === id) ??
    instances.find((each) => isSameService(each.id, each.service) && isSameService(each.id, id))
  );
}
