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
  isRequested: boolean;
  document: ServiceDocument | undefined;
  /** The encoded document, or an empty array until the document arrives. */
  bytes: Uint8Array;
  /** The size of the document. It is kept if the cache has no room for the document itself. */
  size: DocumentSize;
}

interface DocumentSize {
  readonly byteCount: number;
  readonly instanceCount: number;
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

/** Returns the hash of the document that a new one replaces for a member, if any. */
type ReplacedHashOf = (member: string) => string | undefined;

interface NewDocument {
  readonly document: ServiceDocument;
  readonly bytes: Uint8Array;
  /** Whether the document comes from another catalogue. */
  readonly isImported: boolean;
  readonly replacedHashOf: ReplacedHashOf;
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

  isRequested(hash: string): boolean {
    return this.#slots.get(hash)?.isRequested === true;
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
      if (this.#missing.delete(slot)) continue;
      this.#byteCount -= slot.size.byteCount;
      this.#instanceCount -= slot.size.instanceCount;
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
    const { document, bytes, isImported, replacedHashOf } = added;
    const slot = this.#slots.get(hash);
    if (slot === undefined || slot.document !== undefined) return [];
    const instanceCount = document.filter((entry) => entry !== undefined).length;
    slot.size = { byteCount: bytes.length, instanceCount };
    const exceeded = this.#exceededLimit(slot, replacedHashOf, isImported ? IMPORT_HEADROOM : 1);
    if (exceeded !== undefined) throw new RangeError(exceeded);
    this.#byteCount += bytes.length;
    this.#instanceCount += instanceCount;
    this.#missing.delete(slot);
    return [...Object.assign(slot, { document, bytes, refusal: undefined }).members];
  }

  /** Whether a document was rejected because the cache was full, and still would be. */
  lacksRoomFor(hash: string, replacedHashOf: ReplacedHashOf): boolean {
    const slot = this.#slots.get(hash);
    return slot?.refusal !== undefined && this.#exceededLimit(slot, replacedHashOf) !== undefined;
  }

  /** Updates the fetch status of a missing document, and returns the members waiting for it. */
  setFetchStatus(
    hash: string,
    fetch: Partial<Pick<Slot, "isRequested" | "refusal">>,
  ): readonly string[] {
    const slot = this.#slots.get(hash);
    if (slot === undefined || slot.document !== undefined) return [];
    return [...Object.assign(slot, fetch).members];
  }

  /** Describes the limit that storing the document of `slot` would exceed, if any. */
  #exceededLimit(slot: Slot, replacedHashOf: ReplacedHashOf, factor = 1): string | undefined {
    let { byteCount: byteGrowth, instanceCount: instanceGrowth } = slot.size;
    for (const { size } of this.#evictedBy(slot, replacedHashOf)) {
      byteGrowth -= size.byteCount;
      instanceGrowth -= size.instanceCount;
    }
    if (byteGrowth > Math.max(0, factor * CACHE_BYTES_LIMIT - this.#byteCount))
      return `the total size of all service documents is limited to ${CACHE_BYTES_LIMIT} bytes`;
    if (instanceGrowth > Math.max(0, factor * CACHE_INSTANCE_LIMIT - this.#instanceCount))
      return `all service documents together are limited to ${CACHE_INSTANCE_LIMIT} instances`;
    return undefined;
  }

  /** Returns the documents that no member references once `slot` has its document. */
  #evictedBy(slot: Slot, replacedHashOf: ReplacedHashOf): readonly Slot[] {
    const releaseCounts = new Map<Slot, number>();
    for (const member of slot.members) {
      const old = this.#slots.get(replacedHashOf(member) ?? "");
      if (old?.document !== undefined) releaseCounts.set(old, (releaseCounts.get(old) ?? 0) + 1);
    }
    return [...releaseCounts].flatMap(([old, count]) => (count === old.members.size ? [old] : []));
  }

  #slotOf(hash: string): Slot {
    let slot = this.#slots.get(hash);
    if (slot === undefined) {
      const empty = { refusal: undefined, isRequested: false, document: undefined };
      const size = { byteCount: 0, instanceCount: 0 };
      slot = { hash, members: new Set(), bytes: new Uint8Array(), size, ...empty };
      this.#slots.set(hash, slot);
      this.#missing.add(slot);
    }
    return slot;
  }
}
