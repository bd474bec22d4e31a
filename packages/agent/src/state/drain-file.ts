/**
 * The `SNAPSHOT.drain` file, which persists drain tags in the format of a tags file.
 *
 * Drains are also stored in the tags file, but the operator may add or remove that file between
 * restarts. An extra key (`copy_of` or `newer_than`) therefore records the last tags file's path
 * and which file takes precedence. Earlier releases ignore the extra key.
 */
import type { Tags } from "@x/serf";
import { isDrainTag, tagsWhere } from "@x/services/internal";
import { parseTags, formatTagsFile } from "./tags-file.ts";

/** The content of the file. */
export interface DrainFile {
  readonly drains: Tags;
  /** The path of the last tags file, if there was one. */
  readonly tagsPath?: string | undefined;
  /**
   * Whether the tags file had the same drains. If so, any difference means the tags file is newer.
   */
  readonly isCopy: boolean;
}

/** The value used when the file does not exist. */
export const NO_DRAIN_FILE: DrainFile = { drains: {}, isCopy: false };

/** @throws the same errors as `parseTags`. */
export function parseDrainFile(text: string): DrainFile {
  const { copy_of: copyOf, newer_than: newerThan, ...tags } = parseTags(text);
  const drains = tagsWhere(tags, isDrainTag);
  return { drains, tagsPath: copyOf ?? newerThan, isCopy: copyOf !== undefined };
}

/** @returns `undefined` if there should be no file. */
export function formatDrainFile({ drains, tagsPath, isCopy }: DrainFile): string | undefined {
  // Write the file even if there are no drains, to override a stale drain in the tags file.
  if (tagsPath !== undefined && !isCopy) return formatTagsFile({ ...drains, newer_than: tagsPath });
  if (Object.keys(drains).length === 0) return undefined;
  return formatTagsFile(tagsPath === undefined ? drains : { ...drains, copy_of: tagsPath });
}

/** Merges the saved drains into `tags`, which were read from the tags file at `path`. */
export function withSavedDrains(tags: Tags, path: string, file: DrainFile): Tags {
  if (file.tagsPath !== path) return { ...tags, ...file.drains };
  return file.isCopy ? tags : { ...tagsWhere(tags, (tag) => !isDrainTag(tag)), ...file.drains };
}
