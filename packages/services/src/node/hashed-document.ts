/** Content addressing: members announce a document by its hash, which consumers then verify. */
import { createHash } from "node:crypto";
import type { HashedDocument } from "../announcement/document-query.ts";
import { encodeDocument, type ServiceDocument } from "../announcement/service-document.ts";

/**
 * The length of a document hash in base64url characters, which is 96 bits. This is short enough for
 * a tag, and long enough that nobody can forge another document with the same hash (a
 * second-preimage attack).
 */
const HASH_LENGTH = 16;

/** Returns the first 16 characters of the document's base64url-encoded SHA-256 hash. */
export function documentHash(bytes: Uint8Array): string {
  return createHash("sha256").update(bytes).digest("base64url").slice(0, HASH_LENGTH);
}

/**
 * Encodes a service document and computes its hash.
 *
 * @throws {RangeError} if the instances have duplicate IDs or exceed the per-member limits.
 */
export function hashedDocument(document: ServiceDocument): HashedDocument {
  const bytes = encodeDocument(document);
  return { hash: documentHash(bytes), bytes };
}
