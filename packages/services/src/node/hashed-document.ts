/** The hash by which a member names its document, and by which readers verify it. */
import { createHash } from "node:crypto";
import type { HashedDocument } from "../announcement/document-query.ts";
import { encodeDocument, type ServiceDocument } from "../announcement/service-document.ts";

/** 96 bits: too many to find other bytes for a given hash, and few enough for a tag. */
const HASH_LENGTH = 16;

/** The first 16 characters of the SHA-256 of a document's bytes, in base64url. */
export function documentHash(bytes: Uint8Array): string {
  return createHash("sha256").update(bytes).digest("base64url").slice(0, HASH_LENGTH);
}

/**
 * Encodes a document, and computes its hash.
 *
 * @throws {RangeError} if one member cannot have all these instances.
 */
export function hashedDocument(document: ServiceDocument): HashedDocument {
  const bytes = encodeDocument(document);
  return { hash: documentHash(bytes), bytes };
}
