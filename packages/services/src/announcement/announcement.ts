/**
 * Chooses the tags with which a member announces its instances.
 *
 * If port tags can say everything, they are all that is sent. Otherwise the member names its
 * document, and the room that is left goes to port tags for readers who have no document.
 */
import { nameByteLength } from "@x/swim/wire/internal";
import {
  type AnnouncedService,
  drainTagName,
  isDrainTag,
  isSameService,
  isServiceName,
  serviceTags,
  type Tags,
  tagsWhere,
} from "../instance/service-tags.ts";
import { type AnnouncedInstance, toCheckState, isUsableState } from "../instance/instance.ts";
import { nonDefaultFields } from "./service-document.ts";
import { documentTag, reasonTagName, withheldTag } from "./state-tags.ts";

/** Source: Serf specification §8.1. */
export const TAG_BYTES_LIMIT = 512;
/** The length of a drain's reason for which room is kept. */
export const REASON_BYTES = 31;

/** What a member has to announce. */
export interface AnnouncementInput {
  /** In the order of the document. */
  readonly instances: readonly (AnnouncedInstance | undefined)[];
  /** The `documentHash` of these instances. */
  readonly hash: string;
  /** The member's other tags, with its drains. */
  readonly otherTags: Tags;
}

/** The tags of a member's instances. */
export interface Announcement {
  /** They fit beside the other tags, whatever states the instances get later. */
  readonly tags: Tags;
  /** Whether a drain of the member or of any service fits too. A start should insist on it. */
  readonly hasRoomForDrain: boolean;
}

/** @throws {RangeError} if the other tags leave no room for the states of the instances. */
export function announcement(input: AnnouncementInput): Announcement {
  const { otherTags, hash } = input;
  const instances = input.instances.filter((instance) => instance !== undefined);
  if (instances.length === 0) return { tags: {}, hasRoomForDrain: true };
  const shown = selectForPortTags(instances, otherTags);
  const states = input.instances.map((instance) => instance?.state);
  const named = documentTag({ hash, states });
  const fitsPortTags = shown.length === instances.length && instances.every(fitsPortTag);
  const forms = fitsPortTags ? [longestTags(shown), named] : [named];
  const drained = withLongestDrain(otherTags, instances);
  for (const others of [drained, otherTags]) {
    const form = forms.find((tags) => fits({ ...others, ...tags }));
    if (form === undefined) continue;
    const room = new TagBudget({ ...others, ...form });
    const given = shown.filter((each) => room.take(longestTags([each])));
    const extras = [
      withheldTag(form === named ? [] : given.map(({ fields, state }) => [fields.service, state])),
      ...input.instances.map(reasonTag),
    ].filter((tags) => room.take(tags));
    const parts = [form, serviceTags(given.map(portTagService)), ...extras];
    return {
      tags: Object.fromEntries(parts.flatMap((tags) => Object.entries(tags))),
      hasRoomForDrain: others === drained,
    };
  }
  const byteCount = Math.min(...forms.map((tags) => encodedLength({ ...otherTags, ...tags })));
  throw new RangeError(
    `Tags and services do not fit into the limit of ${TAG_BYTES_LIMIT} bytes: including the service ` +
      `states, they need ${byteCount} bytes. Use fewer or shorter tags or services`,
  );
}

/** Tags that are known to fit. */
class TagBudget {
  #tags: Tags;

  constructor(tags: Tags) {
    this.#tags = tags;
  }

  /** @returns whether these fit too. */
  take(tags: Tags): boolean {
    const all = { ...this.#tags, ...tags };
    if (fits(all)) this.#tags = all;
    return this.#tags === all;
  }
}

function fitsPortTag({ fields, state }: AnnouncedInstance): boolean {
  return state !== "drained" && nonDefaultFields(fields).join() === "port";
}

/** For each name the first usable instance that a port tag can describe, or else the first. */
function selectForPortTags(
  instances: readonly AnnouncedInstance[],
  { role = "" }: Tags,
): readonly AnnouncedInstance[] {
  const byName = new Map<string, AnnouncedInstance>();
  for (const instance of instances) {
    const { service, port, ownAddress } = instance.fields;
    if (port === undefined || ownAddress !== undefined || !isServiceName(service)) continue;
    const first = byName.get(service.toLowerCase());
    const isBetter =
      first === undefined || (!isUsableState(first.state) && isUsableState(instance.state));
    if (isBetter) byName.set(service.toLowerCase(), instance);
  }
  // Without its tag, a service with the name of the tag `role` would always seem to pass.
  const rank = ({ fields }: AnnouncedInstance): number => +!isSameService(fields.service, role);
  return [...byName.values()].sort((left, right) => rank(left) - rank(right));
}

function portTagService({
  fields: { service, port = 0 },
  state,
}: AnnouncedInstance): AnnouncedService {
  return { name: service, port, check: state === "drained" ? "critical" : toCheckState(state) };
}

function longestTags(instances: readonly AnnouncedInstance[]): Tags {
  return serviceTags(instances.map((each) => ({ ...portTagService(each), check: "critical" })));
}

function reasonTag(instance: AnnouncedInstance | undefined, position: number): Tags {
  const reason = instance?.state === "drained" ? instance.drainReason : undefined;
  return reason === undefined ? {} : { [reasonTagName(position)]: reason };
}

/** The tags with the longest drain for which room is kept, unless their own drains are longer. */
function withLongestDrain(tags: Tags, instances: readonly AnnouncedInstance[]): Tags {
  const names = instances.map(({ fields }) => fields.service);
  const [longest] = names.sort((left, right) => right.length - left.length);
  const undrained = tagsWhere(tags, (tag) => !isDrainTag(tag));
  const drained = { ...undrained, [drainTagName(longest)]: "x".repeat(REASON_BYTES) };
  return encodedLength(drained) > encodedLength(tags) ? drained : tags;
}

function fits(tags: Tags): boolean {
  return encodedLength(tags) <= TAG_BYTES_LIMIT;
}

/** The bytes of tags: a marker, the header of a msgpack map, and each text with its header. */
export function encodedLength(tags: Tags): number {
  const lengths = Object.entries(tags).flat().map(nameByteLength);
  const start = 1 + (lengths.length / 2 < 16 ? 1 : 3);
  return lengths.reduce((sum, length) => sum + (length < 32 ? 1 : 3) + length, start);
}
