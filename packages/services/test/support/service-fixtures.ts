/** Members with instances, for tests of the catalogue. */
import {
  type AnnouncedInstance,
  announcement,
  type HashedDocument,
  instanceFields,
  type InstanceFieldsInput,
  type TaggedMember,
} from "@x/services/internal";
import { hashedDocument } from "@x/services/node";

/** A test instance, which is passing by default. `undefined` represents a removed instance. */
export type Offer = (InstanceFieldsInput & Partial<Omit<AnnouncedInstance, "fields">>) | undefined;

/** The tags and service document that a member publishes. */
export interface Offering {
  /** All of the member's tags, including `otherTags`. */
  readonly tags: TaggedMember["tags"];
  readonly document: HashedDocument;
}

export function offering(offers: readonly Offer[], otherTags: TaggedMember["tags"] = {}): Offering {
  const instances = offers.map(
    (offer) =>
      offer && {
        fields: instanceFields(offer),
        state: offer.state ?? "passing",
        drainReason: offer.drainReason,
      },
  );
  const document = hashedDocument(instances.map((instance) => instance?.fields));
  const { tags } = announcement({ instances, hash: document.hash, otherTags });
  return { tags: { ...otherTags, ...tags }, document };
}
