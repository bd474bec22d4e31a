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

/** What a member's instances are read from. */
export interface Listing {
  readonly document: ServiceDocument;
  /** The states that apply to the document. */
  readonly states: PositionStates;
  /** The instances of port tags. The document hides those of its own names. */
  readonly inPortTags: readonly AnnouncedInstance[];
}

/** The listing of a member that has nothing. */
export const NO_LISTING: Listing = { document: [], states: [], inPortTags: [] };

/** Whether the operator has drained the whole member. */
export function isDrained(member: Pick<TaggedMember, "tags">): boolean {
  return drainReason(member.tags) !== undefined;
}

/**
 * The instances that the port tags of one member show, sorted by name. A tag `role` is a service
 * without a check, at the port of the tag `port`, unless a tag `service.NAME` has the same name.
 *
 * Only a `Catalogue` also knows the instances in a member's document.
 */
export function instancesOf<Member extends TaggedMember>(
  member: Member,
): readonly Instance<Member>[] {
  return listedInstances(member, { ...NO_LISTING, inPortTags: portTagInstances(member) });
}

/** The instances in a member's document, and those of its port tags that have other names. */
export function listedInstances<Member extends TaggedMember>(
  member: Member,
  { document, states, inPortTags }: Listing,
): readonly Instance<Member>[] {
  const listed = document.flatMap((fields, position) => {
    const state = states[position];
    if (fields === undefined || state === undefined) return [];
    return [{ fields, state, drainReason: member.tags[reasonTagName(position)] }];
  });
  const shown = inPortTags.filter(({ fields: { service } }) =>
    document.every((own) => !own || !(own.id === service || isSameService(own.service, service))),
  );
  return [...listed, ...shown]
    .map((announced) => instanceOn(member, announced))
    .sort(
      (left, right) =>
        compare(left.service.toLowerCase(), right.service.toLowerCase()) ||
        compare(left.id, right.id),
    );
}

/**
 * The listing for the time until a new document arrives: the old instances, to which only worse states
 * apply. A new port tag adds nothing, since it shows an instance without its id, tags and meta.
 */
export function outdatedListing(old: Listing, announced: Omit<Listing, "document">): Listing {
  const states = old.states.map((state, position) => worse(state, announced.states[position]));
  const inPortTags = old.inPortTags.map(({ fields, state }) => {
    const now = announced.inPortTags.find(
      (each) => each.fields.service === fields.service && each.fields.port === fields.port,
    );
    return { fields, state: worse(state, now?.state ?? state) };
  });
  return { document: old.document, states, inPortTags };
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

/** `undefined`, an instance that is gone, is the worst. */
function worse<State extends AnnouncedState | undefined>(left: State, right: State): State {
  const rank = (state: AnnouncedState | undefined): number =>
    state === undefined ? ANNOUNCED_STATES.length : ANNOUNCED_STATES.indexOf(state);
  return rank(right) > rank(left) ? right : left;
}
