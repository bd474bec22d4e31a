/** The documents that a reader needs. Each is kept once, for as long as a member's announcement names it. */
import type { ServiceDocument } from "../announcement/service-document.ts";
import type { DocumentLookup } from "./member-announcements.ts";

/** A document that members announce, and that the catalogue does not have. */
export interface MissingDocument {
  readonly hash: string;
  /** The names of the members that announce it, in any status. */
  readonly members: ReadonlySet<string>;
  /** Why it cannot be used; `undefined` while it may still arrive. */
  readonly refusal: string | undefined;
}

interface Slot extends MissingDocument {
  readonly members: Set<string>;
  refusal: string | undefined;
  isAsked: boolean;
  document: ServiceDocument | undefined;
  /** Empty while there is no document. */
  bytes: Uint8Array;
}

/** How much a reader keeps of all documents together, in bytes. Other members decide their sizes. */
export const CACHE_BYTES_LIMIT = 67_108_864;

/** The announced documents by their hash, within a limit of bytes. */
export class DocumentCache implements DocumentLookup {
  readonly #slots = new Map<string, Slot>();
  readonly #missing = new Set<Slot>();
  #byteCount = 0;

  /** The oldest first. */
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

  /** Empty if it does not have the document. */
  bytesOf(hash: string): Uint8Array {
    return this.#slots.get(hash)?.bytes ?? new Uint8Array();
  }

  /** Notes which hashes a member has needed so far, and which it needs now. */
  updateReferences(member: string, before: readonly string[], now: readonly string[]): void {
    for (const hash of now) this.#slotOf(hash).members.add(member);
    for (const hash of before) {
      const slot = now.includes(hash) ? undefined : this.#slots.get(hash);
      slot?.members.delete(member);
      if (slot?.members.size !== 0) continue;
      this.#slots.delete(hash);
      this.#missing.delete(slot);
      this.#byteCount -= slot.bytes.length;
    }
  }

  /** @returns the members that wait for it. @throws {RangeError} if there is no room for it. */
  add(hash: string, document: ServiceDocument, bytes: Uint8Array): readonly string[] {
    const slot = this.#slots.get(hash);
    if (slot === undefined || slot.document !== undefined) return [];
    if (this.#byteCount + bytes.length > CACHE_BYTES_LIMIT) {
      throw new RangeError(
        `the total size of all service documents is limited to ${CACHE_BYTES_LIMIT} bytes`,
      );
    }
    this.#byteCount += bytes.length;
    this.#missing.delete(slot);
    return [...Object.assign(slot, { document, bytes, refusal: undefined }).members];
  }

  /** Notes how the fetch of a missing document stands. @returns the members that wait for it. */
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
