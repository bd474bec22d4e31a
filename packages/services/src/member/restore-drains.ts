/**
 * The forms in which a start can bring back the drains that are tags. The configuration may have grown
 * since, and the operator cannot end a drain on an agent that is down.
 */
import { REASON_BYTES } from "../announcement/announcement.ts";
import { drainTagName, isDrainTag, type Tags, tagsWhere } from "../instance/service-tags.ts";
import { truncateOutput } from "../instance/strings.ts";
import { drainsInTags } from "./drain-targets.ts";
import type { Drain } from "./service-calls-api.ts";

const NO_ROOM = "The tags have too little room for the saved drains";

/** What a start takes over. */
export interface RestoredDrains {
  /** All tags that were kept. */
  readonly tags: Tags;
  readonly drains: readonly Drain[];
  /** What is different from the saved ones. */
  readonly warnings: readonly string[];
}

/** Ever shorter forms of the saved ones. Each stops at least the same traffic. */
export function shorterDrainFallbacks({ tags, drains }: RestoredDrains): readonly RestoredDrains[] {
  const saved = drainsInTags(tags);
  if (saved.length === 0) return [];
  const cut = (byteLimit: number, how: string): RestoredDrains => {
    const entries = Object.entries(tags).map(
      ([tag, value]) => [tag, isDrainTag(tag) ? truncateOutput(value, byteLimit) : value] as const,
    );
    return {
      tags: Object.fromEntries(entries),
      drains: drains.map((each) =>
        each.id === undefined ? { ...each, reason: truncateOutput(each.reason, byteLimit) } : each,
      ),
      warnings: [`${NO_ROOM}, so their reasons are ${how}`],
    };
  };
  const ofMember = {
    tags: { ...withoutDrainTags(tags), [drainTagName()]: "" },
    drains: drains.filter(({ id }) => id !== undefined),
    warnings: [`${NO_ROOM}, so the whole member is drained instead`],
  };
  return [cut(REASON_BYTES, `truncated to ${REASON_BYTES} bytes`), cut(0, "dropped"), ofMember];
}

/** The tags that are no drains. */
export function withoutDrainTags(tags: Tags): Tags {
  return tagsWhere(tags, (tag) => !isDrainTag(tag));
}
