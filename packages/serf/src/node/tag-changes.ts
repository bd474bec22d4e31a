/** What `setTags` and `updateTags` make of a member's tags, in whichever thread the member runs. */
import { isDrainTag, type TagChange, tagsWhere } from "@x/services/internal";
import { argumentKinds, checkOptions, normaliseTags, type TagsInput } from "../core/arguments.ts";
import type { Tags } from "../member.ts";
import type { RunningSerf } from "./running-serf.ts";

/**
 * Adds the tags of a member's services to those that its program wants.
 *
 * @param deleted - the tags that the program has deleted by their names.
 */
export type TagInterceptor = (wanted: Tags, deleted: readonly string[]) => Tags;

const interceptors = new WeakMap<RunningSerf, TagInterceptor>();

/** From now on, every change of the member's tags passes through the keeper. */
export function keepTags(serf: RunningSerf, interceptor: TagInterceptor): void {
  interceptors.set(serf, interceptor);
}

/** The tags after `setTags`. @throws as that. */
export function replacedTags(serf: RunningSerf, tags: TagsInput): Tags {
  const wanted = normaliseTags("tags", tags);
  return interceptors.get(serf)?.(wanted, []) ?? wanted;
}

/** The tags after `updateTags`. @throws as that. */
export function updatedTags(serf: RunningSerf, change: Partial<TagChange>): Tags {
  checkOptions("updateTags", change, { set: argumentKinds.record, deleted: argumentKinds.texts });
  if (change.set === undefined && change.deleted === undefined) {
    throw new TypeError(
      "updateTags was called without a change: pass { set: tags } or { deleted: names }",
    );
  }
  const { deleted = [], set = {} } = change;
  const kept = tagsWhere(serf.localMember.tags, (tag) => !deleted.includes(tag));
  const wanted = { ...kept, ...normaliseTags("set", set) };
  return interceptors.get(serf)?.(wanted, deleted) ?? wanted;
}

/** A program that sets its usual tags again may not think of a drain. Traffic then returns too early. */
export function warnOfEndedDrain(before: Tags, after: Tags): void {
  const ended = Object.keys(before).find((tag) => isDrainTag(tag) && !Object.hasOwn(after, tag));
  if (ended === undefined) return;
  process.emitWarning(
    `setTags ended a drain by removing the tag ${JSON.stringify(ended)}: use updateTags to ` +
      "change individual tags, or set the mayEndDrain option",
    { code: "DRAIN_ENDED" },
  );
}
