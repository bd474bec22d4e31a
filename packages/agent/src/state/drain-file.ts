/**
 * The `SNAPSHOT.drain` file, which persists drain tags in the format of a tags file.
 *
 * If the agent has a tags file, drains are stored there too. The two files can disagree, because
 * the operator may add or remove the tags file between restarts. To say which file takes
 * precedence, the drain file contains one of two extra keys. The value of either key is the path of
 * the most recently used tags file.
 *
 * - `copy_of`: the drain file is only a copy, so the tags file wins.
 * - `newer_than`: the tags file may be stale, so the drain file wins.
 */
import type { Tags } from "@x/serf";
import { isDrainTag, tagsWhere } from "@x/services/internal";
import { parseTags, formatTagsFile } from "./tags-file.ts";

/** The parsed contents of a drain file. */
export interface DrainFile {
  readonly drains: Tags;
  /** The path of the tags file that the agent most recently used, if any. */
  readonly tagsPath?: string | undefined;
  /**
   * Whether the tags file held the same drains when the drain file was written. If true, any
   * difference at startup means that the tags file changed later, so the tags file takes
   * precedence.
   */
  readonly isCopy: boolean;
}

/** The value used when the file does not exist. */
export const NO_DRAIN_FILE: DrainFile = { drains: {}, isCopy: false };

/**
 * Parses the text of a drain file.
 *
 * @throws the same errors as `parseTags`.
 */
export function parseDrainFile(text: string): DrainFile {
  const { copy_of: copyOf, newer_than: newerThan, ...tags } = parseTags(text);
  const drains = tagsWhere(tags, isDrainTag);
  return { drains, tagsPath: copyOf ?? newerThan, isCopy: copyOf !== undefined };
}

/**
 * Returns the text of a drain file, or `undefined` if there is nothing to store and the file should
 * not exist.
 */
export function formatDrainFile({ drains, tagsPath, isCopy }: DrainFile): string | undefined {
  // If the tags file may be stale, write the drain file even when there are no drains. Otherwise a
  // restart could restore an ended drain from the tags file.
  if (tagsPath !== undefined && !isCopy) return formatTagsFile({ ...drains, newer_than: tagsPath });
  if (Object.keys(drains).length === 0) return undefined;
  return formatTagsFile(tagsPath === undefined ? drains : { ...drains, copy_of: tagsPath });
}

/** Merges the saved drains into `tags`, which were read from the tags file at `path`. */
export function withSavedDrains(tags: Tags, path: string, file: DrainFile): Tags {
  if (file.tagsPath !== path) return { ...tags, ...file.drains };
  return file.isCopy ? tags : { ...tagsWhere(tags, (tag) => !isDrainTag(tag)), ...file.drains };
}
