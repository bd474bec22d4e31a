/**
 * Computes a member's new tags for `setTags` and `updateTags`. Members in the main thread and in a
 * worker thread share this code.
 */
import { isDrainTag, tagsWhere } from "@x/services/internal";
import type { TagChange } from "@x/services";
import { argumentKinds, checkOptions, normaliseTags, type TagsInput } from "../core/arguments.ts";
import type { Tags } from "../member.ts";
import type { RunningSerf } from "./running-serf.ts";

/**
 * A hook that adjusts the tags that the application passes to `setTags` or `updateTags`. It is used
 * to merge in the tags that announce the member's services.
 *
 * @param deleted - the names of the tags that the application explicitly deleted.
 */
type TagInterceptor = (wanted: Tags, deleted: readonly string[]) => Tags;

const interceptors = new WeakMap<RunningSerf, TagInterceptor>();

/** Registers an interceptor for all later changes to the member's tags. */
export function interceptTags(serf: RunningSerf, interceptor: TagInterceptor): void {
  interceptors.set(serf, interceptor);
}

/** Validates the argument of `setTags` and returns the resulting tags. */
export function replacedTags(serf: RunningSerf, tags: TagsInput): Tags {
  const wanted = normaliseTags("tags", tags);
  return interceptors.get(serf)?.(wanted, []) ?? wanted;
}

/** Validates the argument of `updateTags` and returns the resulting tags. */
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

/**
 * Warns if `setTags` removed the tag that marks a drain. Removing that tag sends traffic back to
 * the drained instances. This is easy to do by accident, because `setTags` replaces all tags.
 */
export function warnOfEndedDrain(before: Tags, after: Tags): void {
  const ended = Object.keys(before).find((tag) => isDrainTag(tag) && !Object.hasOwn(after, tag));
  if (ended === undefined) return;
  process.emitWarning(
    `setTags ended a drain by removing the tag ${JSON.stringify(ended)}: use updateTags to ` +
      "change individual tags, or set the mayEndDrain option",
    { code: "DRAIN_ENDED" },
  );
}
