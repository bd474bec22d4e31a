/**
 * Shortens persisted drain tags at startup if they exceed the tag size limit, which can happen when
 * the configuration has grown. Failing to start is not an option, because the operator cannot end a
 * drain while the agent is down.
 */
import { REASON_BYTES } from "../announcement/announcement.ts";
import { drainTagName, isDrainTag, type Tags, tagsWhere } from "../instance/service-tags.ts";
import { truncateOutput } from "../instance/strings.ts";
import { drainsInTags } from "./drain-targets.ts";
import type { Drain } from "./service-calls-api.ts";

const NO_ROOM = "The tags have too little room for the saved drains";

/**
 * One way to restore the persisted drains at startup, either in full or shortened to save tag
 * space.
 */
export interface RestoredDrains {
  /** All persisted tags, including the drain tags. */
  readonly tags: Tags;
  readonly drains: readonly Drain[];
  /** Warnings that describe how the persisted drains were shortened. */
  readonly warnings: readonly string[];
}

/**
 * Returns progressively shorter forms of the drains: with truncated reasons, without reasons, and
 * as a single member-wide drain. Every form keeps the originally drained instances out of rotation.
 */
export function shorterDrainFallbacks({ tags, drains }: RestoredDrains): readonly RestoredDrains[] {
  const ofInstances = drains.filter(({ id }) => id !== undefined);
  if (drainsInTags(tags).length + ofInstances.length === 0) return [];
  const truncated = (byteLimit: number, how: string): RestoredDrains => {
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
  const memberWide = {
    tags: { ...withoutDrainTags(tags), [drainTagName()]: "" },
    drains: ofInstances,
    warnings: [`${NO_ROOM}, so the whole member is drained instead`],
  };
  return [
    truncated(REASON_BYTES, `truncated to ${REASON_BYTES} bytes`),
    truncated(0, "dropped"),
    memberWide,
    // The drain of an instance needs the document tag, which can be longer than a port tag.
    { ...memberWide, drains: [] },
  ];
}

/** Removes all drain tags. */
export function withoutDrainTags(tags: Tags): Tags {
  return tagsWhere(tags, (tag) => !isDrainTag(tag));
}
