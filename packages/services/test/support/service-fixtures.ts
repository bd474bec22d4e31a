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

/** An instance that passes, unless `state` says otherwise. `undefined` is a position that is gone. */
export type Offer = (InstanceFieldsInput & Partial<Omit<AnnouncedInstance, "fields">>) | undefined;

/** What a member with these instances sends. */
export interface Offering {
  /** With the other tags. */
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
