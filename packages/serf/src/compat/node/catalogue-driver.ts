/** The released `CatalogueDriver`: a reader that is told nothing about its agent. */
import type { TaggedMember } from "@x/services/internal";
import { CatalogueReader, type ReaderDuties, type ReaderOptions } from "@x/services/node/internal";

/** Gives a catalogue its documents, the results of its tries, and the time. @internal */
export class CatalogueDriver<Member extends TaggedMember> extends CatalogueReader<Member> {
  constructor(options: ReaderOptions, duties?: ReaderDuties) {
    super(options, duties);
    this.core.keepsMissing = false;
  }

  /** Whether it has the documents of all living members, and has tried what it lists. */
  get isComplete(): boolean {
    return !this.core.isWaiting && !this.isBusy;
  }

  /** Resolves when it `isComplete`, when it is closed, or after `limitMs`: then with port tags. */
  whenComplete(limitMs: number): Promise<void> {
    return this.whenAllFetched(limitMs);
  }
}
