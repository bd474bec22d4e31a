/** The deprecated `CatalogueDriver`: a `CatalogueReader` that receives no status from its agent. */
import type { TaggedMember } from "@x/services/internal";
import { CatalogueReader, type ReaderDuties, type ReaderOptions } from "@x/services/node/internal";

/**
 * Drives a catalogue by fetching documents, running connection tests and setting timers. @internal
 */
export class CatalogueDriver<Member extends TaggedMember> extends CatalogueReader<Member> {
  constructor(options: ReaderOptions, duties?: ReaderDuties) {
    super(options, duties);
    this.core.keepsMissing = false;
  }

  /** Whether the documents of all live members are fetched and all connection tests are done. */
  get isComplete(): boolean {
    return !this.core.isWaiting && !this.isBusy;
  }

  /**
   * Resolves once `isComplete` is true, the driver closes, or `limitMs` elapses. After a timeout,
   * port tags stand in for the missing documents.
   */
  whenComplete(limitMs: number): Promise<void> {
    return this.whenAllFetched(limitMs);
  }
}
