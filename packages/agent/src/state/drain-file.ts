/**
 * The file `SNAPSHOT.drain`: the drains that are tags, in the format of a tags file.
 *
 * A tags file has them too, but an agent may get or lose its tags file at any restart. So one further
 * key names the last tags file, and says which of the two is right. Earlier releases skip that key.
 */
import type { Tags } from "@x/serf";
import { isDrainTag, tagsWhere } from "@x/services/internal";
import { parseTags, formatTagsFile } from "./tags-file.ts";

/** The content of the file. */
export interface DrainFile {
  readonly drains: Tags;
  /** The path of the last tags file, if there was one. */
  readonly tagsPath?: string | undefined;
  /** That file had the same drains. If they differ now, it was changed later. */
  readonly isCopy: boolean;
}

/** What a missing file holds. */
export const NO_DRAIN_FILE: DrainFile = { drains: {}, isCopy: false };

/** @throws as `parseTags`. */
export function parseDrainFile(text: string): DrainFile {
  const { copy_of: copyOf, newer_than: newerThan, ...tags } = parseTags(text);
  const drains = tagsWhere(tags, isDrainTag);
  return { drains, tagsPath: copyOf ?? newerThan, isCopy: copyOf !== undefined };
}

/** @returns `undefined` if there should be no file. */
export function formatDrainFile({ drains, tagsPath, isCopy }: DrainFile): string | undefined {
  // Also without a drain, since the tags file may still have one that has ended.
  if (tagsPath !== undefined && !isCopy) return formatTagsFile({ ...drains, newer_than: tagsPath });
  if (Object.keys(drains).length === 0) return undefined;
  return formatTagsFile(tagsPath === undefined ? drains : { ...drains, copy_of: tagsPath });
}

/** The tags of the tags file at this path, with the drains that last. */
export function withSavedDrains(tags: Tags, path: string, file: DrainFile): Tags {
  if (file.tagsPath !== path) return { ...tags, ...file.drains };
  return file.isCopy ? tags : { ...tagsWhere(tags, (tag) => !isDrainTag(tag)), ...file.drains };
}
