/** Reads the instances of a member from its tags, and from its document if that is at hand. */
import { withDefaults } from "./instance-fields.ts";
import {
  ANNOUNCED_STATES,
  type AnnouncedInstance,
  type AnnouncedState,
  type Instance,
  instanceOn,
  type ServiceInstance,
  type TaggedMember,
} from "./instance.ts";
import type { ServiceDocument } from "./service-document.ts";
import { drainReason, isSameService, readPort, readServiceTag } from "./service-tags.ts";
import { type PositionStates, readWithheld, reasonTagName } from "./state-tags.ts";

/** A service with its instances in every state. */
export interface Service<Member extends TaggedMember = TaggedMember> {
  readonly name: string;
  /** Sorted by the name of the member. */
  readonly instances: readonly ServiceInstance<Member>[];
  readonly usableCount: number;
}

/** A member's document, with the states that apply to it. */
export interface Listing {
  readonly document: ServiceDocument;
  readonly states: PositionStates;
}

/** Whether the operator has drained the whole member. */
export function isDrained(member: Pick<TaggedMember, "tags">): boolean {
  return drainReason(member.tags) !== undefined;
}

/**
 * The instances that the plain tags of one member show, sorted by name. A tag `role` is a service
 * without a check, at the port of the tag `port`, unless a tag `service.NAME` has the same name.
 *
 * Only a `Catalogue` also knows the instances in a member's document.
 */
export function instancesOf<Member extends TaggedMember>(
  member: Member,
): readonly Instance<Member>[] {
  return listedInstances(member, { document: [], states: [] });
}

/** The instances in a member's document, and those of its plain tags that have other names. */
export function listedInstances<Member extends TaggedMember>(
  member: Member,
  { document, states }: Listing,
): readonly Instance<Member>[] {
  const listed = document.flatMap((fields, position) => {
    const state = states[position];
    if (fields === undefined || state === undefined) return [];
    return [{ fields, state, drainReason: member.tags[reasonTagName(position)] }];
  });
  const plain = plainInstances(member).filter(({ fields: { service } }) =>
    document.every((own) => !own || !(own.id === service || isSameService(own.service, service))),
  );
  return [...listed, ...plain]
    .map((announced) => instanceOn(member, announced))
    .sort((left, right) => compare(left.service, right.service) || compare(left.id, right.id));
}

/** The listing for the time until a new document arrives: only worse states apply to the old one. */
export function outdatedListing(listing: Listing, announced: PositionStates): Listing {
  const states = listing.states.map((state, position) =>
    rank(announced[position]) > rank(state) ? announced[position] : state,
  );
  return { document: listing.document, states };
}

/** Orders texts by their code units, as `serf members` does. */
export function compare(left: string, right: string): number {
  return Number(left > right) - Number(left < right);
}

function plainInstances({ tags }: TaggedMember): readonly AnnouncedInstance[] {
  const instances = Object.entries(tags).flatMap(([tag, value]): AnnouncedInstance[] => {
    const { name, port, check } = readServiceTag(tag, value) ?? {};
    if (name === undefined || check === undefined) return [];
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

function rank(state: AnnouncedState | undefined): number {
  return state === undefined ? ANNOUNCED_STATES.length : ANNOUNCED_STATES.indexOf(state);
}
