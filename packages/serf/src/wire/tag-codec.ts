/**
 * Tags, encoded as the metadata that SWIM announces for each member.
 *
 * Source: Serf specification §8.1.
 */
import { WireError } from "@x/swim/wire";
import { decodeName, encodeName, MsgpackReader, MsgpackWriter } from "@x/swim/wire/internal";
import type { Tags } from "../member.ts";

/** Longest metadata in bytes, including the marker. Source: Serf specification §8.1. */
export const TAG_BYTES_LIMIT = 512;

/** First byte of metadata that is a map of tags, since protocol version 3. */
const TAG_MAP_MARKER = 0xff;

/** The first protocol version with tags. Before, the metadata was only the role. */
const FIRST_VERSION_WITH_TAGS = 3;

const writer = new MsgpackWriter();

/** Encodes tags. The caller compares the length with the limit. Version 2 sends only `role`. */
export function encodeTags(tags: Tags, protocolVersion: number): Uint8Array {
  if (protocolVersion < FIRST_VERSION_WITH_TAGS) return encodeName(tags["role"] ?? "");
  const entries = Object.entries(tags);
  writer.reset();
  writer.writeByte(TAG_MAP_MARKER);
  writer.writeMapHeader(entries.length);
  for (const [tag, value] of entries) {
    writer.writeString(tag);
    writer.writeString(value);
  }
  return writer.finish();
}

/**
 * Decodes tags without throwing. Metadata that lacks the marker byte is treated as the `role` tag.
 * If the map is corrupt, the tags decoded so far are returned, as in HashiCorp Serf. The result has
 * no prototype, so a tag may be named `__proto__`.
 */
export function decodeTags(meta: Uint8Array): Tags {
  const tags = Object.create(null) as Record<string, string>;
  if (meta[0] !== TAG_MAP_MARKER) {
    tags["role"] = decodeName(meta);
    return tags;
  }
  try {
    const reader = new MsgpackReader(meta, 1);
    for (let left = reader.readMapHeader(); left > 0; left -= 1) {
      const tag = reader.readString();
      tags[tag] = reader.readString();
    }
  } catch (error) {
    // Only the tags after the damage are lost.
    if (!(error instanceof WireError)) throw error;
  }
  return tags;
}
