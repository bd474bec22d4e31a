/** A catalogue with a history, in virtual time. */
import { Catalogue } from "../../src/catalogue/catalogue.ts";
import type { MemberUpdate } from "../../src/catalogue/catalogue-view.ts";
import { ClusterHistory } from "../../src/history/cluster-history.ts";
import type { HistoryRecord, Recorder } from "../../src/history/history-record.ts";
import type { TaggedMember } from "../../src/instance/instance.ts";
import { type Offer, offering } from "./service-fixtures.ts";

export function listed(name: string, status = "alive", tags = {}): TaggedMember {
  return { name, status, tags };
}

export class RecordedCatalogue {
  readonly catalogue = new Catalogue({ fetchesDocuments: true });
  readonly history: ClusterHistory;
  nowMs = 1_000;
  #cursor = "";

  /** @param prepare - fills the catalogue before the history starts. */
  constructor(prepare: (catalogue: Catalogue) => void = () => {}, recorder: Recorder = "agent") {
    prepare(this.catalogue);
    this.history = new ClusterHistory(this.catalogue, recorder, this.nowMs);
    this.catalogue.subscribe(({ members }) => this.history.observe(members, this.nowMs));
  }

  update(update: MemberUpdate): void {
    this.catalogue.update(update, this.nowMs);
  }

  /** Announces a live member's instances, and returns a function that delivers their document. */
  announce(name: string, offers: readonly Offer[], otherTags = {}): () => void {
    const { tags, document } = offering(offers, otherTags);
    this.update({ members: [listed(name, "alive", tags)] });
    return () => void this.catalogue.addDocument(document.hash, document.bytes, this.nowMs);
  }

  /** Returns the records since the previous call. */
  take(): readonly HistoryRecord[] {
    const { cursor, records } = this.history.after(this.#cursor);
    this.#cursor = cursor;
    return records;
  }
}
