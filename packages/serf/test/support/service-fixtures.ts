/** Fixtures for catalogue tests: members that announce service instances. */
import {
  type AnnouncedInstance,
  announcement,
  type HashedDocument,
  instanceFields,
  type InstanceFieldsInput,
  type TaggedMember,
} from "@x/serf/services";
import { hashedDocument } from "@x/serf/services/node";

/**
 * An instance to announce, passing by default. `undefined` marks the slot of a removed instance.
 */
export type Offer = (InstanceFieldsInput & Partial<Omit<AnnouncedInstance, "fields">>) | undefined;

/** The tags and service document that a member publishes for its instances. */
export interface Offering {
  /** The service tags, merged with the member's other tags. */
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
