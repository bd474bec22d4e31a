/** Reads the instances of a member from its tags, and from its document if that is at hand. */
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
  /** Sorted by the name of the member. */
  readonly instances: readonly ServiceInstance<Member>[];
  readonly usableCount: number;
}

/** Whether the operator has drained the whole member. */
export function isDrained(member: Pick<TaggedMember, "tags">): boolean {
  return drainReason(member.tags) !== undefined;
}

/**
 * Returns the instances advertised in a member's port tags, sorted by name. A tag `role` is a
 * service without a check, at the port of the tag `port`, unless a tag `service.NAME` has the same
 * name.
 *
 * Only a `Catalogue` also knows the instances in a member's document.
 */
export function instancesOf<Member extends TaggedMember>(
  member: Member,
): readonly Instance<Member>[] {
  return listedInstances(member, []);
}

/**
 * The instances in a member's document, and those of its port tags that have other names.
 *
 * @param document - the one that the member's tags name, or an empty one.
 */
export function listedInstances<Member extends TaggedMember>(
  member: Member,
  document: ServiceDocument,
): readonly Instance<Member>[] {
  const states = document.length === 0 ? [] : (readDocumentTag(member.tags)?.states ?? []);
  const listed = document.flatMap((fields, position) => {
    const state = states[position];
    if (fields === undefined || state === undefined) return [];
    return [{ fields, state, drainReason: member.tags[reasonTagName(position)] }];
  });
  const shown = portTagInstances(member).filter(({ fields: { service } }) =>
    document.every((own) => !own || !(own.id === service || isSameService(own.service, service))),
  );
  return [...listed, ...shown].map((announced) => instanceOn(member, announced)).sort(byName);
}

/** Orders instances by their service, then by id. */
export function byName(left: Instance, right: Instance): number {
  return (
    compare(left.service.toLowerCase(), right.service.toLowerCase()) || compare(left.id, right.id)
  );
}

/** Orders texts by their code units, as `serf members` does. */
export function compare(left: string, right: string): number {
  return Number(left > right) - Number(left < right);
}

/** What the tags `service.NAME` and `role` of a member say. */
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
