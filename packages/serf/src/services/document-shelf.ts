/** The documents that members announce. Each is kept once, for as long as a member names its hash. */
import type { ServiceDocument } from "./service-document.ts";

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
  /** Whether it was waited for in vain, so that the port tags of its members count meanwhile. */
  isOverdue: boolean;
  document: ServiceDocument | undefined;
  /** Empty while there is no document. */
  bytes: Uint8Array;
}

/** How much a reader keeps of all documents together, in bytes. Other members decide their sizes. */
export const SHELF_BYTES_LIMIT = 67_108_864;

/** The announced documents by their hash, within a limit of bytes. */
export class DocumentShelf {
  readonly #slots = new Map<string, Slot>();
  readonly #missing = new Set<Slot>();
  #byteCount = 0;

  get missing(): Iterable<MissingDocument> {
    return this.#missing;
  }

  /** Empty if it does not have the document. */
  bytesOf(hash: string): Uint8Array {
    return this.#slots.get(hash)?.bytes ?? new Uint8Array();
  }

  /** Notes that a member announces a hash. */
  hold(hash: string, member: string): Readonly<Pick<Slot, "document" | "refusal" | "isOverdue">> {
    let slot = this.#slots.get(hash);
    if (slot === undefined) {
      const empty = { refusal: undefined, isOverdue: false, document: undefined };
      slot = { hash, members: new Set(), bytes: new Uint8Array(), ...empty };
      this.#slots.set(hash, slot);
      this.#missing.add(slot);
    }
    slot.members.add(member);
    return slot;
  }

  release(hash: string, member: string): void {
    const slot = this.#slots.get(hash);
    slot?.members.delete(member);
    if (slot?.members.size !== 0) return;
    this.#slots.delete(hash);
    this.#missing.delete(slot);
    this.#byteCount -= slot.bytes.length;
  }

  /** @returns the members that announce it. @throws {RangeError} if there is no room for it. */
  add(hash: string, document: ServiceDocument, bytes: Uint8Array): Iterable<string> {
    const slot = this.#slots.get(hash);
    if (slot === undefined || slot.document !== undefined) return [];
    if (this.#byteCount + bytes.length > SHELF_BYTES_LIMIT) {
      throw new RangeError(`all documents together may have ${SHELF_BYTES_LIMIT} bytes`);
    }
    this.#byteCount += bytes.length;
    this.#missing.delete(slot);
    return Object.assign(slot, { document, bytes, refusal: undefined }).members;
  }

  /** @returns the members that announce it. */
  giveUp(hash: string, refusal: string | undefined): Iterable<string> {
    const slot = this.#slots.get(hash);
    if (slot === undefined || slot.document !== undefined) return [];
    if (slot.isOverdue && refusal === undefined) return [];
    return Object.assign(slot, { refusal, isOverdue: true }).members;
  }
}
