/**
 * Decides which of a member's tags survive a reload or restart. Tags generated from instances are
 * not covered here. The remaining tags have three sources:
 *
 * | source                     | after a reload         | after a restart           |
 * | -------------------------- | ---------------------- | ------------------------- |
 * | configuration, `serf tags` | reset to configuration | reset to configuration    |
 * | a drain                    | kept                   | kept                      |
 * | `serf check`               | kept                   | set again by `serf check` |
 *
 * With the setting `keeps: "tags"`, tags from all three sources are kept.
 */
import { isDrainTag, type Tags, tagsWhere } from "../instance/service-tags.ts";
import { serfCheckOwnedTags } from "./serf-check-tag.ts";
import type { MemberState } from "./member-state.ts";

/** Returns the tags to persist, which are merged with the configured tags at the next start. */
export function keptTags(state: MemberState): Tags {
  return state.settings.keeps === "tags" ? state.otherTags : runTimeDrains(state);
}

/** The contents of the tags file before and after the operator edited it. */
export interface TagsEdit {
  readonly before: Tags;
  readonly after: Tags;
}

/**
 * Applies an edit of the tags file as a three-way merge, so that tags that have changed since the
 * file was written are kept. So are drains and the tags of `serf check`, which a file from a
 * provisioning tool would lack.
 */
export function withTagsEdit(tags: Tags, { before, after }: TagsEdit): Tags {
  const isUnchanged = (tag: string): boolean => tags[tag] === before[tag];
  return {
    ...tagsWhere(tags, (tag) => isDrainTag(tag) || !isUnchanged(tag)),
    ...tagsWhere(after, isUnchanged),
    ...serfCheckOwnedTags(tags),
  };
}

/** Returns the member's tags after a configuration reload. */
export function tagsAfterReload(state: MemberState, configured: Tags): Tags {
  const { otherTags, configuredTags } = state;
  // Deviation: with a tags file, a reload keeps the current tags. HashiCorp Serf empties the tags
  // file on reload (agent specification §7).
  if (state.settings.keeps === "tags") return otherTags;
  // If the operator ended a drain that is set in the configuration, a reload does not restore the
  // drain unless its configured value has changed.
  const isEnded = (tag: string, value: string): boolean =>
    isDrainTag(tag) && !(tag in otherTags) && value === configuredTags[tag];
  return {
    ...tagsWhere(configured, (tag, value) => !isEnded(tag, value)),
    ...runTimeDrains(state),
    ...serfCheckOwnedTags(otherTags),
  };
}

/** Returns a warning that lists any runtime tags that the reload will discard. */
export function discardWarnings({ otherTags, configuredTags }: MemberState, next: Tags): string[] {
  const discarded = Object.entries(otherTags)
    .filter(([tag, value]) => value !== next[tag] && value !== configuredTags[tag])
    .map((tag) => JSON.stringify(tag.join("=")));
  if (discarded.length === 0) return [];
  const advice = "To keep such tags, use -tags-file";
  return [`Reload discards tags set at run time: ${discarded.join(", ")}. ${advice}`];
}

/**
 * Returns the drain tags that were set at runtime. Drains from the configuration are excluded, so
 * that removing a drain from the configuration ends it.
 */
function runTimeDrains({ otherTags, configuredTags }: MemberState): Tags {
  return tagsWhere(otherTags, (tag, value) => isDrainTag(tag) && value !== configuredTags[tag]);
}
