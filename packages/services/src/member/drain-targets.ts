/** What a drain is about, how its tag reads, and how it is named to people. */
import { didYouMean } from "@x/swim/words/internal";
import { findById, type NamedInstance, quoteIfNeeded } from "../instance/instance-names.ts";
import { drainTagName, isDrainTag, isSameService, type Tags } from "../instance/service-tags.ts";
import { type Drain, type DrainTarget, ServiceError } from "./service-calls-api.ts";

/** How many names an error lists. */
const LISTED_COUNT = 10;

/** The drains of a member and of its services. That of one instance is no tag of this kind. */
export function drainsInTags(tags: Tags): readonly Drain[] {
  return Object.entries(tags).flatMap(([tag, reason]) => {
    if (!isDrainTag(tag)) return [];
    return tag === drainTagName()
      ? { reason }
      : { service: tag.slice(drainTagName("").length), reason };
  });
}

/** Equal for equal targets. */
export function targetKey({ service, id }: DrainTarget): string {
  if (id !== undefined) return `id ${id}`;
  return service === undefined ? "member" : `service ${service.toLowerCase()}`;
}

/** Whether a drain of this target stops the traffic of an instance. */
export function covers({ service, id }: DrainTarget, instance: NamedInstance): boolean {
  if (id !== undefined) return id === instance.id;
  return service === undefined || isSameService(service, instance.service);
}

/** The drain that is shown for an instance: its own, else its service's, else its member's. */
export function drainOf(instance: NamedInstance, drains: readonly Drain[]): Drain | undefined {
  const covering = drains.filter((drain) => covers(drain, instance));
  return (
    covering.find(({ id }) => id !== undefined) ??
    covering.find(({ service }) => service !== undefined) ??
    covering[0]
  );
}

/** `this member`, `the service web`, `the instance web-blue`. */
export function describeTarget({ service, id }: DrainTarget): string {
  if (id !== undefined) return `the instance ${quoteIfNeeded(id)}`;
  return service === undefined ? "this member" : `the service ${quoteIfNeeded(service)}`;
}

/** What `serf drain` needs behind it for this target, with its space. */
export function targetFlag({ service, id }: DrainTarget): string {
  if (id !== undefined) return ` -id=${quoteIfNeeded(id)}`;
  return service === undefined ? "" : ` -service=${quoteIfNeeded(service)}`;
}

/**
 * The target as the member spells it, which is the only spelling that earlier releases follow.
 *
 * @throws {ServiceError} `not-found`, since after a typing error the operator would stop a service
 *   that still gets traffic.
 */
export function findTarget(target: DrainTarget, instances: readonly NamedInstance[]): DrainTarget {
  const { service, id } = target;
  if (id !== undefined && service !== undefined) {
    throw new ServiceError("refused", "specify a service or an id, not both");
  }
  if (id !== undefined) {
    const found = findById(instances, id);
    if (found !== undefined) return { id: found.id };
    throw notFound("instance", id, instances);
  }
  if (service === undefined) return {};
  const found = instances.find((each) => covers(target, each));
  if (found !== undefined) return { service: found.service };
  throw notFound("service", service, instances);
}

/** The error for a name or an id that none of these instances has. */
export function notFound(
  what: "service" | "instance",
  name: string,
  instances: readonly NamedInstance[],
): ServiceError {
  const known = [
    ...new Set(instances.map((each) => (what === "service" ? each.service : each.id))),
  ];
  const listed = known.slice(0, LISTED_COUNT).map(quoteIfNeeded).join(", ") || "none";
  const advice =
    didYouMean(name, known) || ` Available: ${listed}${known.length > LISTED_COUNT ? ", …" : "."}`;
  const quoted = JSON.stringify(name.slice(0, 200));
  return new ServiceError("not-found", `this member has no ${what} ${quoted}.${advice}`);
}

/**
 * What ending the drain of a target does.
 *
 * @returns the drains that end, and a warning for each other one that still stops some of its traffic.
 * @throws as `findTarget`, unless there is such a drain: its service may be gone.
 */
export function planDrainEnd(
  given: DrainTarget,
  drains: readonly Drain[],
  instances: readonly NamedInstance[],
): { readonly ended: readonly Drain[]; readonly warnings: readonly string[] } {
  const of = (target: DrainTarget): readonly Drain[] =>
    drains.filter((drain) => targetKey(drain) === targetKey(target));
  const isLeftOver = given.id === undefined && of(given).length > 0;
  const target = isLeftOver ? given : findTarget(given, instances);
  const ended = of(target);
  const overlaps = (drain: Drain): boolean =>
    [drain, target].some((each) => targetKey(each) === targetKey({})) ||
    instances.some((each) => covers(drain, each) && covers(target, each));
  const warnings = drains
    .filter((drain) => !ended.includes(drain) && overlaps(drain))
    .map(
      (drain) =>
        `${describeTarget(drain)} is still drained: run 'serf drain -off${targetFlag(drain)}' to end the drain.`,
    );
  return { ended, warnings };
}
