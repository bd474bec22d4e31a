/**
 * Services and their instances, under the names that were released here. The rules are in
 * `@x/services`. It needs nothing of Node.js, so it also runs in a browser.
 *
 * @packageDocumentation
 */
export {
  drainReason,
  endDrain,
  INSTANCE_STATES,
  instanceAddress,
  instancesOf,
  isDrained,
  LAST_RESORTS,
  lastResortText,
  serviceJson,
  servicesOf,
  serviceTags,
  shownState,
  startDrain,
} from "@x/services/internal";
export type {
  AnnouncedService,
  AnnouncedState,
  CatalogueChange,
  CatalogueService,
  CatalogueView,
  CheckState,
  Instance,
  InstanceFields,
  InstanceJson,
  InstanceState,
  LastResort,
  MissingDocument,
  Service,
  ServiceInstance,
  ServiceJson,
  ShownDetails,
  TagChange,
  TaggedMember,
} from "@x/services/internal";

// These were released here, so they stay. Our own packages use the internal entries.
export {
  /** @deprecated Import it from `@x/services`. */
  Catalogue,
  /** @deprecated Use `applyChange` and `Catalogue` of `@x/services`. */
  DEFAULT_DRAIN_REASON,
  /** @deprecated Use `applyChange` and `Catalogue` of `@x/services`. */
  DOCUMENT_QUERY,
  /** @deprecated Use `applyChange` and `Catalogue` of `@x/services`. */
  DOCUMENT_TAG,
  /** @deprecated Use `applyChange` and `Catalogue` of `@x/services`. */
  FIELD_BYTES_LIMIT,
  /** @deprecated Use `applyChange` and `Catalogue` of `@x/services`. */
  INSTANCE_LIMIT,
  /** @deprecated Use `applyChange` and `Catalogue` of `@x/services`. */
  WITHHELD_TAG,
  /** @deprecated Use `applyChange` and `Catalogue` of `@x/services`. */
  announcement,
  /** @deprecated Use `applyChange` and `Catalogue` of `@x/services`. */
  checkInstances,
  /** @deprecated Use `applyChange` and `Catalogue` of `@x/services`. */
  decodeDocument,
  /** @deprecated Use `applyChange` and `Catalogue` of `@x/services`. */
  documentAnswer,
  /** @deprecated Use `applyChange` and `Catalogue` of `@x/services`. */
  drainTagName,
  /** @deprecated Use `applyChange` and `Catalogue` of `@x/services`. */
  encodeDocument,
  /** @deprecated Use `applyChange` and `Catalogue` of `@x/services`. */
  instanceFields,
  /** @deprecated Use `applyChange` and `Catalogue` of `@x/services`. */
  instanceJson,
  /** @deprecated Use `applyChange` and `Catalogue` of `@x/services`. */
  instanceOn,
  /** @deprecated Use `applyChange` and `Catalogue` of `@x/services`. */
  isDrainTag,
  /** @deprecated Use `applyChange` and `Catalogue` of `@x/services`. */
  isInstanceName,
  /** @deprecated Use `applyChange` and `Catalogue` of `@x/services`. */
  isIpAddress,
  /** @deprecated Use `applyChange` and `Catalogue` of `@x/services`. */
  isSameService,
  /** @deprecated Use `applyChange` and `Catalogue` of `@x/services`. */
  isServiceName,
  /** @deprecated Use `applyChange` and `Catalogue` of `@x/services`. */
  isStateTag,
  /** @deprecated Use `applyChange` and `Catalogue` of `@x/services`. */
  portTagCatalogue,
  /** @deprecated Use `applyChange` and `Catalogue` of `@x/services`. */
  readDocumentTag,
  /** @deprecated Use `applyChange` and `Catalogue` of `@x/services`. */
  readPort,
  /** @deprecated Use `applyChange` and `Catalogue` of `@x/services`. */
  readServiceTag,
  /** @deprecated Use `applyChange` and `Catalogue` of `@x/services`. */
  reasonTagName,
  /** @deprecated Use `applyChange` and `Catalogue` of `@x/services`. */
  serviceTagName,
  /** @deprecated Use `applyChange` and `Catalogue` of `@x/services`. */
  wouldBeUsable,
  /** @deprecated Use `applyChange` and `Catalogue` of `@x/services`. */
  type AnnouncedInstance,
  /** @deprecated Use `applyChange` and `Catalogue` of `@x/services`. */
  type Announcement,
  /** @deprecated Use `applyChange` and `Catalogue` of `@x/services`. */
  type AnnouncementInput,
  /** @deprecated Use `applyChange` and `Catalogue` of `@x/services`. */
  type DocumentTag,
  /** @deprecated Use `applyChange` and `Catalogue` of `@x/services`. */
  type HashedDocument,
  /** @deprecated Use `applyChange` and `Catalogue` of `@x/services`. */
  type MemberNews,
  /** @deprecated Use `applyChange` and `Catalogue` of `@x/services`. */
  type AddressedMember,
  /** @deprecated Use `applyChange` and `Catalogue` of `@x/services`. */
  type InstanceFieldsInput,
  /** @deprecated Use `applyChange` and `Catalogue` of `@x/services`. */
  type ServiceDocument,
} from "@x/services/internal";
export {
  /** @deprecated Use `respond` of a query. */
  answerBytes,
  /** @deprecated Use `respond` of a query. */
  respondWithin,
} from "./answer-room.ts";
