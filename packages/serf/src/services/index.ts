/**
 * Services and their instances: how a member announces them, and which of them get traffic. It needs
 * nothing of Node.js, so it also runs in a browser.
 *
 * Reading order: `instance.ts`, `announcement.ts` (the member's side), `catalogue.ts` (the readers').
 *
 * @packageDocumentation
 */
export { announcement } from "./announcement.ts";
export type { Announcement, AnnouncementInput } from "./announcement.ts";
export { answerBytes, respondWithin } from "./answer-room.ts";
export { Catalogue, portTagCatalogue, servicesOf } from "./catalogue.ts";
export type { CatalogueChange, CatalogueView, MemberNews } from "./catalogue.ts";
export { DOCUMENT_QUERY, documentAnswer } from "./document-query.ts";
export type { HashedDocument } from "./document-query.ts";
export type { MissingDocument } from "./document-shelf.ts";
export {
  checkInstances,
  FIELD_BYTES_LIMIT,
  INSTANCE_LIMIT,
  instanceFields,
  isInstanceName,
  isIpAddress,
} from "./instance-fields.ts";
export type { InstanceFieldsInput } from "./instance-fields.ts";
export { INSTANCE_STATES, instanceAddress, instanceOn, shownState } from "./instance.ts";
export type {
  AnnouncedInstance,
  AnnouncedState,
  Instance,
  InstanceFields,
  InstanceState,
  ServiceInstance,
  TaggedMember,
} from "./instance.ts";
export { decodeDocument, encodeDocument } from "./service-document.ts";
export type { ServiceDocument } from "./service-document.ts";
export { instanceJson, serviceJson } from "./service-json.ts";
export type { AddressedMember, InstanceJson, ServiceJson, ShownDetails } from "./service-json.ts";
export { instancesOf, isDrained } from "./service-instances.ts";
export type { Service } from "./service-instances.ts";
export {
  DEFAULT_DRAIN_REASON,
  drainReason,
  drainTagName,
  endDrain,
  isDrainTag,
  isSameService,
  isServiceName,
  readPort,
  readServiceTag,
  serviceTagName,
  serviceTags,
  startDrain,
} from "./service-tags.ts";
export type { AnnouncedService, CheckState, TagChange } from "./service-tags.ts";
export {
  DOCUMENT_TAG,
  isStateTag,
  readDocumentTag,
  reasonTagName,
  WITHHELD_TAG,
} from "./state-tags.ts";
export type { DocumentTag } from "./state-tags.ts";
export { LAST_RESORTS, lastResortText, wouldBeUsable } from "./traffic-rule.ts";
export type { CatalogueService, LastResort } from "./traffic-rule.ts";
