/** Decodes a member's instances from its tags and, if available, its service document. */
import { withDefaults } from "../instance/instance-fields.ts";
import {
  type AnnouncedInstance,
  type Instance,
  instanceOn,
  type ServiceInstance,
  type TaggedMember,
} from "../instance/instance.ts";
import type { ServiceDocument } from "./service-document.ts";
import { drainReason, isSameService, readPort, readServiceTag } from "../instance/service-tags.ts";
import { readDocumentTag, readWithheld, reasonTagName } from "./state-tags.ts";

/** A service with all its instances, regardless of their state. */
export interface Service<Member extends TaggedMember = TaggedMember> {
  readonly name: string;
  /** The service's instances, sorted by member name. */
  readonly instances: readonly ServiceInstance<Member>[];
  readonly usableCount: number;
}

/** Whether the operator has drained the whole member. */
export function isDrained(member: Pick<TaggedMember, "tags">): boolean {
  return drainReason(member.tags) !== undefined;
}

/**
 * Returns the instances advertised in a member's port tags, sorted by service name. The `role` tag
 * counts as a service with no health check, whose port comes from the `port` tag. A `service.NAME`
 * tag with the same name overrides the role.
 *
 * Use a `Catalogue` to include the instances in the member's service document.
 */
export function instancesOf<Member extends TaggedMember>(
  member: Member,
): readonly Instance<Member>[] {
  return listedInstances(member, []);
}

/**
 * Returns the instances in a member's service document, plus any services that appear only in its
 * port tags.
 *
 * @param document - the service document that the member currently announces. Pass an empty array
 *   to use only the port tags.
 */
export function listedInstances<Member extends TaggedMember>(
  member: Member,
  document: ServiceDocument,
): readonly Instance<Member>[] {
  const states = document.length === 0 ? [] : (readDocumentTag(member.tags)?.states ?? []);
  const fromDocument = document.flatMap((fields, position) => {
    const state = states[position];
    if (fields === undefined || state === undefined) return [];
    return [{ fields, state, drainReason: member.tags[reasonTagName(position)] }];
  });
  const fromPortTags = portTagInstances(member).filter(({ fields: { service } }) =>
    document.every((own) => !own || !(own.id === service || isSameService(own.service, service))),
  );
  return [...fromDocument, ...fromPortTags]
    .map((announced) => instanceOn(member, announced))
    .sort(byName);
}

/** Orders instances by their service, then by id. */
export function byName(left: Instance, right: Instance): number {
  return (
    compare(left.service.toLowerCase(), right.service.toLowerCase()) || compare(left.id, right.id)
  );
}

/** Compares strings by UTF-16 code unit, which is the sort order of `serf members`. */
export function compare(left: string, right: string): number {
  return Number(left > right) - Number(left < right);
}

/** Decodes the instances in a member's `service.NAME` and `role` tags. */
export function portTagInstances({ tags }: TaggedMember): readonly AnnouncedInstance[] {
  const instances = Object.entries(tags).flatMap(([tag, value]): AnnouncedInstance[] => {
    const announced = readServiceTag(tag, value);
    if (announced === undefined) return [];
    const { name, port, check } = announced;
    const state = check === "critical" ? (readWithheld(tags, name) ?? check) : check;
    return [{ fields: withDefaults({ service: name, port }), state }];
  });
  const role = tags["role"] ?? "";
  if (role !== "" && !instances.some(({ fields }) => isSameService(fields.service, role))) {
    const fields = withDefaults({ service: role, port: readPort(tags["port"] ?? "") });
    instances.push({ fields, state: "passing" });
  }
  return instances;
}
