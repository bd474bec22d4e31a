/**
 * The tags of a member, apart from those of its instances. They come from three sources, which last
 * for different times:
 *
 * | source                         | after a reload      | after a restart     |
 * | ------------------------------ | ------------------- | ------------------- |
 * | the configuration, `serf tags` | the configuration's | the configuration's |
 * | a drain                        | kept                | kept                |
 * | `serf check`                   | kept                | set again by it     |
 *
 * A member that keeps `tags` keeps all three instead.
 */
import { isDrainTag, type Tags, tagsWhere } from "../instance/service-tags.ts";
import { serfCheckOwnedTags } from "./serf-check-tag.ts";
import type { MemberState } from "./member-state.ts";

/** The tags that its next start needs, beside those of the configuration. */
export function keptTags(state: MemberState): Tags {
  return state.settings.keeps === "tags" ? state.otherTags : runTimeDrains(state);
}

/** The tags that a reload makes of the present ones. */
export function tagsAfterReload(state: MemberState, configured: Tags): Tags {
  const { otherTags, configuredTags } = state;
  // Deviation: the reference empties the tags file here (agent specification §7).
  if (state.settings.keeps === "tags") return otherTags;
  // The operator has ended a drain of the configuration, and has not changed it there since.
  const isEnded = (tag: string, value: string): boolean =>
    isDrainTag(tag) && !(tag in otherTags) && value === configuredTags[tag];
  return {
    ...tagsWhere(configured, (tag, value) => !isEnded(tag, value)),
    ...runTimeDrains(state),
    ...serfCheckOwnedTags(otherTags),
  };
}

/** Names the tags that were set at run time, and that a reload to these tags discards. */
export function discardWarnings({ otherTags, configuredTags }: MemberState, next: Tags): string[] {
  const discarded = Object.entries(otherTags)
    .filter(([tag, value]) => value !== next[tag] && value !== configuredTags[tag])
    .map((tag) => JSON.stringify(tag.join("=")));
  if (discarded.length === 0) return [];
  const advice = "To keep such tags, use -tags-file";
  return [`Reload discards tags set at run time: ${discarded.join(", ")}. ${advice}`];
}

/** A drain in the configuration ends when it is removed from there. */
function runTimeDrains({ otherTags, configuredTags }: MemberState): Tags {
  return tagsWhere(otherTags, (tag, value) => isDrainTag(tag) && value !== configuredTags[tag]);
}
