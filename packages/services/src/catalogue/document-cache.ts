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
 * The maximum number of instances in cached documents. It exceeds the catalogue's limit, because the
 * cache also holds the documents of members that have left or that a full catalogue omits.
 */
export const CACHE_INSTANCE_LIMIT = 600_000;
/**
 * An import may exceed the limits by this factor. Its source has already applied them, but the
 * importing cache receives each replacement before it learns what the replacement evicts.
 */
const IMPORT_HEADROOM = 2;

interface NewDocument {
  readonly document: ServiceDocument;
  readonly bytes: Uint8Array;
  /** Whether the document comes from another catalogue. */
  readonly isImported: boolean;
  /** Returns the hash of the document that the new one replaces for a member, if any. */
  readonly replacedHashOf: (member: string) => string | undefined;
}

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
   * Stores a document and returns the members that were waiting for it. The caller must then update
   * their references. Only net growth counts towards the limits, so that a full cache still accepts
   * a replacement that is no larger than the documents that it evicts.
   *
   * @throws {RangeError} if the cache is full.
   */
  add(hash: string, added: NewDocument): readonly string[] {
    const { document, bytes } = added;
    const slot = this.#slots.get(hash);
    if (slot === undefined || slot.document !== undefined) return [];
    let [byteGrowth, instanceGrowth] = [bytes.length, instanceCountOf(document)];
    for (const evicted of this.#evictedBy(slot, added)) {
      byteGrowth -= evicted.bytes.length;
      instanceGrowth -= instanceCountOf(evicted.document);
    }
    const factor = added.isImported ? IMPORT_HEADROOM : 1;
    if (byteGrowth > Math.max(0, factor * CACHE_BYTES_LIMIT - this.#byteCount)) {
      throw new RangeError(
        `the total size of all service documents is limited to ${CACHE_BYTES_LIMIT} bytes`,
      );
    }
    if (instanceGrowth > Math.max(0, factor * CACHE_INSTANCE_LIMIT - this.#instanceCount)) {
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

  /** Returns the documents that no member references once `slot` has its document. */
  #evictedBy(slot: Slot, { replacedHashOf }: NewDocument): readonly Slot[] {
    const releaseCounts = new Map<Slot, number>();
    for (const member of slot.members) {
      const old = this.#slots.get(replacedHashOf(member) ?? "");
      if (old !== undefined) releaseCounts.set(old, (releaseCounts.get(old) ?? 0) + 1);
    }
    return [...releaseCounts].flatMap(([old, count]) => (count === old.members.size ? [old] : []));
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
