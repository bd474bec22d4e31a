/**
 * The deprecated `CatalogueDriver`, kept for backward compatibility.
 *
 * After a restart, `CatalogueReader` retains missing members until its caller says that the agent
 * has heard from its cluster. Callers of `CatalogueDriver` never say so. In this class, missing
 * members therefore start to expire immediately.
 */
import type { TaggedMember } from "@x/services";
import { CatalogueReader, type ReaderDuties, type ReaderOptions } from "@x/services/node/internal";

/**
 * Performs the I/O for a service catalogue: it fetches service documents, runs connection tests and
 * sets timers.
 *
 * @internal
 */
export class CatalogueDriver<Member extends TaggedMember> extends CatalogueReader<Member> {
  constructor(options: ReaderOptions, duties?: ReaderDuties) {
    super(options, duties);
    this.core.keepsMissing = false;
  }

  /**
   * Whether the catalogue has finished loading: no live member's service document is still awaited,
   * and every connection test has produced its first result.
   */
  get isComplete(): boolean {
    return !this.core.isWaiting && !this.isBusy;
  }

  /**
   * Resolves once `isComplete` is true, the driver closes, or `limitMs` elapses. After a timeout,
   * if a member's service document has not arrived, the catalogue falls back to that member's port
   * tags (`service.NAME=PORT:STATE`).
   */
  whenComplete(limitMs: number): Promise<void> {
    return this.whenAllFetched(limitMs);
  }
}
