/** Deprecated exports of `@x/serf/services`, kept for backward compatibility. */
export {
  /** @deprecated Import it from `@x/services`. */
  Catalogue,
} from "@x/services";
export {
  /** @deprecated Use `instancesOf`, which reads a member's tags. */
  type AddressedMember,
  /**
   * @deprecated Call `applyChange` from `@x/services`, and use the resulting state's `tags` and
   *   `document`.
   */
  type AnnouncedInstance,
  /**
   * @deprecated Call `applyChange` from `@x/services`, and use the resulting state's `tags` and
   *   `document`.
   */
  announcement,
  /**
   * @deprecated Call `applyChange` from `@x/services`, and use the resulting state's `tags` and
   *   `document`.
   */
  type Announcement,
  /**
   * @deprecated Call `applyChange` from `@x/services`, and use the resulting state's `tags` and
   *   `document`.
   */
  type AnnouncementInput,
  /** @deprecated Use `applyChange` of `@x/services`, which checks names, fields and limits. */
  checkInstances,
  /**
   * @deprecated Use `followServices` of `@x/serf/services/node`, which reads tags and documents.
   */
  decodeDocument,
  /** @deprecated Use `startDrain`, `endDrain`, `isDrained` and `drainReason`. */
  DEFAULT_DRAIN_REASON,
  /** @deprecated Use `announceService` of `@x/serf/node`, which serves the service document. */
  DOCUMENT_QUERY,
  /**
   * @deprecated Use `followServices` of `@x/serf/services/node`, which reads tags and documents.
   */
  DOCUMENT_TAG,
  /** @deprecated Use `announceService` of `@x/serf/node`, which serves the service document. */
  documentAnswer,
  /**
   * @deprecated Use `followServices` of `@x/serf/services/node`, which reads tags and documents.
   */
  type DocumentTag,
  /** @deprecated Use `startDrain`, `endDrain`, `isDrained` and `drainReason`. */
  drainTagName,
  /**
   * @deprecated Call `applyChange` from `@x/services`, and use the resulting state's `tags` and
   *   `document`.
   */
  encodeDocument,
  /** @deprecated Use `applyChange` of `@x/services`, which checks names, fields and limits. */
  FIELD_BYTES_LIMIT,
  /**
   * @deprecated Call `applyChange` from `@x/services`, and use the resulting state's `tags` and
   *   `document`.
   */
  type HashedDocument,
  /** @deprecated Use `applyChange` of `@x/services`, which checks names, fields and limits. */
  INSTANCE_LIMIT,
  /** @deprecated Use `applyChange` of `@x/services`, which checks names, fields and limits. */
  instanceFields,
  /** @deprecated Use `applyChange` of `@x/services`, which checks names, fields and limits. */
  type InstanceFieldsInput,
  /** @deprecated Use the `instances` property of the object that `serviceJson` returns. */
  instanceJson,
  /** @deprecated Use `instancesOf`, which reads a member's tags. */
  instanceOn,
  /** @deprecated Use `startDrain`, `endDrain`, `isDrained` and `drainReason`. */
  isDrainTag,
  /** @deprecated Use `applyChange` of `@x/services`, which checks names, fields and limits. */
  isInstanceName,
  /** @deprecated Use `isIP` of `node:net`. */
  isIpAddress,
  /** @deprecated Convert the two service names to lower case and compare them. */
  isSameService,
  /** @deprecated Use `applyChange` of `@x/services`, which checks names, fields and limits. */
  isServiceName,
  /** @deprecated Use `instancesOf`, which reads a member's tags. */
  isStateTag,
  /**
   * @deprecated Use `followServices` of `@x/serf/services/node`, which reads tags and documents.
   */
  type MemberUpdate as MemberNews,
  /**
   * @deprecated Use `followServices` of `@x/serf/services/node`, which reads tags and documents.
   */
  portTagCatalogue,
  /**
   * @deprecated Use `followServices` of `@x/serf/services/node`, which reads tags and documents.
   */
  readDocumentTag,
  /** @deprecated Use `instancesOf`, which reads a member's tags. */
  readPort,
  /** @deprecated Use `instancesOf`, which reads a member's tags. */
  readServiceTag,
  /** @deprecated Use `instancesOf`, which reads a member's tags. */
  reasonTagName,
  /**
   * @deprecated Use `followServices` of `@x/serf/services/node`, which reads tags and documents.
   */
  type ServiceDocument,
  /** @deprecated Use `serviceTags`. */
  serviceTagName,
  /** @deprecated Use `instancesOf`, which reads a member's tags. */
  WITHHELD_TAG,
  /**
   * @deprecated Use `catalogue.service(name).serving`, which lists the instances that should
   *   receive traffic.
   */
  wouldBeUsable,
} from "@x/services/internal";
export {
  /** @deprecated Use the query's `respond` method. */
  answerBytes,
  /** @deprecated Use the query's `respond` method. */
  respondWithin,
} from "../services/response-size-limit.ts";
