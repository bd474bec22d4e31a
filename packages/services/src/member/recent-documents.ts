/** The documents that a member has announced lately. A reader may ask for one that is no longer the newest. */
import {
  requestedHash,
  documentAnswer,
  type HashedDocument,
} from "../announcement/document-query.ts";

/** At the fastest pace of announcements these last for seconds. They have 16 MiB at most. */
const RETAINED_COUNT = 64;

/** Answers the query for a document. */
export class RecentDocuments {
  /** By their hashes, the newest last. */
  readonly #documents = new Map<string, HashedDocument>();

  /** Call it before the member announces this document. */
  add(document: HashedDocument): void {
    if (document.hash === "") return;
    this.#documents.delete(document.hash);
    this.#documents.set(document.hash, document);
    const [oldest = ""] = this.#documents.keys();
    if (this.#documents.size > RETAINED_COUNT) this.#documents.delete(oldest);
  }

  /** Whether the member has announced the document with this hash lately. */
  has(hash: string): boolean {
    return this.#documents.has(hash);
  }

  /** @returns `undefined` if the question is about another document. */
  answer(request: Uint8Array, byteLimit: number): Uint8Array | undefined {
    const document = this.#documents.get(requestedHash(request));
    return document && documentAnswer(request, document, byteLimit);
  }
}
