/**
 * A content-addressed, reference-counted cache of service documents. A document is evicted when no
 * member's announcement refers to it.
 */
import type { ServiceDocument } from "../announcement/service-document.ts";
import type { DocumentLookup } from "./member-announcements.ts";

/** A service document that has been announced but is not in the catalogue. */
export interface MissingDocument {
  readonly hash: string;
  /** The names of the members that announce the document, regardless of their status. */
  readonly members: ReadonlySet<string>;
  /** Why the document was rejected, or `undefined` if it has not been rejected. */
  readonly refusal: string | undefined;
}

interface Slot extends MissingDocument {
  readonly members: Set<string>;
  refusal: string | undefined;
  isAsked: boolean;
  document: ServiceDocument | undefined;
  /** The encoded document, or an empty array until the document arrives. */
  bytes: Uint8Array;
}

/** The maximum total size of cached documents, so that remote members cannot exhaust memory. */
export const CACHE_BYTES_LIMIT = 67_108_864;
/**
 * The maximum number of instances in cached documents. A full catalogue needs this many while every
 * member replaces its document.
 */
export const CACHE_INSTANCE_LIMIT = 600_000;

/** Stores service documents by hash, up to limits on their total size and instances. */
export class DocumentCache implements DocumentLookup {
  readonly #slots = new Map<string, Slot>();
  readonly #missing = new Set<Slot>();
  #byteCount = 0;
  #instanceCount = 0;

  /** The documents that have not arrived, oldest first. */
  get missing(): Iterable<MissingDocument> {
    return this.#missing;
  }

  find(hash: string): ServiceDocument | undefined {
    return this.#slots.get(hash)?.document;
  }

  isAsked(hash: string): boolean {
    return this.#slots.get(hash)?.isAsked === true;
  }

  refusalOf(hash: string): string | undefined {
    return this.#slots.get(hash)?.refusal;
  }

  /** Returns the encoded document, or an empty array if the document is not cached. */
  bytesOf(hash: string): Uint8Array {
    return this.#slots.get(hash)?.bytes ?? new Uint8Array();
  }

  /** Replaces the hashes that a member references, and evicts any unreferenced documents. */
  updateReferences(member: string, before: readonly string[], now: readonly string[]): void {
    for (const hash of now) this.#slotOf(hash).members.add(member);
    for (const hash of before) {
      const slot = now.includes(hash) ? undefined : this.#slots.get(hash);
      slot?.members.delete(member);
      if (slot?.members.size !== 0) continue;
      this.#slots.delete(hash);
      this.#missing.delete(slot);
      this.#byteCount -= slot.bytes.length;
      this.#instanceCount -= instanceCountOf(slot.document);
    }
  }

  /**
   * Stores a document and returns the members that were waiting for it.
   *
   * @throws {RangeError} if the cache is full.
   */
  add(hash: string, document: ServiceDocument, bytes: Uint8Array): readonly string[] {
    const slot = this.#slots.get(hash);
    if (slot === undefined || slot.document !== undefined) return [];
    if (this.#byteCount + bytes.length > CACHE_BYTES_LIMIT) {
      throw new RangeError(
        `the total size of all service documents is limited to ${CACHE_BYTES_LIMIT} bytes`,
      );
    }
    if (this.#instanceCount + instanceCountOf(document) > CACHE_INSTANCE_LIMIT) {
      throw new RangeError(
        `all service documents together are limited to ${CACHE_INSTANCE_LIMIT} instances`,
      );
    }
    this.#byteCount += bytes.length;
    this.#instanceCount += instanceCountOf(document);
    this.#missing.delete(slot);
    return [...Object.assign(slot, { document, bytes, refusal: undefined }).members];
  }

  /** Updates the fetch status of a missing document, and returns the members waiting for it. */
  setFetchStatus(
    hash: string,
    fetch: Partial<Pick<Slot, "isAsked" | "refusal">>,
  ): readonly string[] {
    const slot = this.#slots.get(hash);
    if (slot === undefined || slot.document !== undefined) return [];
    return [...Object.assign(slot, fetch).members];
  }

  #slotOf(hash: string): Slot {
    let slot = this.#slots.get(hash);
    if (slot === undefined) {
      const empty = { refusal: undefined, isAsked: false, document: undefined };
      slot = { hash, members: new Set(), bytes: new Uint8Array(), ...empty };
      this.#slots.set(hash, slot);
      this.#missing.add(slot);
    }
    return slot;
  }
}

function instanceCountOf(document: ServiceDocument = []): number {
  return document.filter((entry) => entry !== undefined).length;
}
