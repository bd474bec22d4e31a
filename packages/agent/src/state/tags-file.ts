/**
 * The file in which the tags of an agent survive a restart.
 *
 * Source: agent specification §8.
 */
import { errnoText, readJson, readTextFile, refuseSpecialFile } from "@x/serf/node/internal";
import type { DecodedText } from "@x/swim/internal";
import { jsonText, sortedKeys } from "../formats/json.ts";

/** The file is valid JSON, but does not contain tags. */
export class TagsFileError extends Error {
  override readonly name = "TagsFileError";
}

/** The content of a tags file. */
export interface TagsFile {
  readonly tags: Readonly<Record<string, string>>;
  /** The first line with invalid bytes; see `decodeText`. */
  readonly invalidLine?: number;
}

/**
 * @returns the content of the file; `undefined` if it does not exist.
 * @throws {Error} `Failed to read tags file: …`, `Failed to decode tags file: …`.
 */
export async function readTagsFile(path: string): Promise<TagsFile | undefined> {
  let file: DecodedText;
  try {
    // A pipe would block the start, and could not keep the tags.
    await refuseSpecialFile(path);
    file = readTextFile(path);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ENOENT") return undefined;
    throw new Error(`Failed to read tags file: open ${path}: ${errnoText(error)}`, {
      cause: error,
    });
  }
  const { text, ...notice } = file;
  try {
    return { tags: parseTags(text), ...notice };
  } catch (error) {
    throw new Error(`Failed to decode tags file: ${(error as Error).message} in ${path}`, {
      cause: error,
    });
  }
}

/**
 * Parses the text of a tags file. As in the reference, `null` means no tags, and an empty text if
 * it is the value of a tag.
 *
 * @throws {JsonError} if the text is not JSON.
 * @throws {TagsFileError} if it is not an object with texts as values.
 */
export function parseTags(text: string): Record<string, string> {
  const value = readJson(text);
  if (value === null) return {};
  if (typeof value !== "object" || Array.isArray(value)) {
    throw new TagsFileError("expected an object with string values");
  }
  const tags = new Map<string, string>();
  for (const [name, item] of Object.entries(value)) {
    if (item !== null && typeof item !== "string") {
      throw new TagsFileError(`tag '${name}' must be a string`);
    }
    tags.set(name, item ?? "");
  }
  return Object.fromEntries(tags);
}

/** The text of a tags file: a JSON object with sorted keys. */
export function formatTagsFile(tags: Readonly<Record<string, string>>): string {
  return jsonText(sortedKeys(tags));
}
