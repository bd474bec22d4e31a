/**
 * Services for the clients of an agent: `followServices`, and the types of `client.services`.
 *
 * @packageDocumentation
 */
export {
  type CatalogueChange,
  type CatalogueService,
  type CatalogueView,
  type CheckState,
  type Instance,
  instanceAddress,
  type InstanceFields,
  type InstanceState,
  type LastResort,
  type MissingDocument,
  type Service,
  type ServiceInstance,
  type TaggedMember,
} from "@x/serf/services";
export type { FollowedServices, FollowServicesOptions } from "@x/serf/services/node";
export { followServices } from "./reader/follow-services.ts";
export { type AnnouncedState, type ListState, ServiceError } from "@x/services/internal";
export type {
  Drain,
  DrainRequest,
  DrainTarget,
  Heartbeat,
  OwnCheck,
  OwnInstance,
  RegisterOptions,
  ServiceCalls,
  ServiceErrorCode,
  Warned,
} from "@x/services/internal";

// These were released here, so they stay. Our own packages use the internal entries.
export {
  /** @deprecated Use `followServices`. */
  AgentCatalogue,
  /** @deprecated Use `followServices`. */
  type AgentView,
} from "../compat/agent-catalogue.ts";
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
  /** @deprecated Use `client.services` of an RPC client. */
  forwardedCalls,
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
  /** @deprecated Use `serf services NAME -format=json`. */
  CHECK_QUERY,
  /** @deprecated Use `serf services NAME -format=json`. */
  type CheckAnswers,
  /** @deprecated Use `serf services NAME -format=json`. */
  type CheckQuery,
  /** @deprecated Use `serf services NAME -format=json`. */
  type AskCluster,
} from "../rpc/client/check-query.ts";
export {
  /** @deprecated Use `serf services NAME -format=json`. */
  INSTANCE_QUERY,
  /** @deprecated Use `serf services NAME -format=json`. */
  SERVICE_QUERIES,
  /** @deprecated Use `serf services NAME -format=json`. */
  fetchCheckOutputs,
  /** @deprecated Use `serf services NAME -format=json`. */
  fetchInstanceDetails,
  /** @deprecated Use `serf services NAME -format=json`. */
  fetchMemberDrain,
  /** @deprecated Use `serf services NAME -format=json`. */
  type InstanceDetails,
} from "./instance-query.ts";
export {
  /** @deprecated Import it from `@x/serf/services`. */
  INSTANCE_STATES,
  /** @deprecated Import it from `@x/serf/services`. */
  LAST_RESORTS,
  /** @deprecated Import it from `@x/serf/services`. */
  drainReason,
  /** @deprecated Import it from `@x/serf/services`. */
  endDrain,
  /** @deprecated Import it from `@x/serf/services`. */
  instancesOf,
  /** @deprecated Import it from `@x/serf/services`. */
  isDrained,
  /** @deprecated Import it from `@x/serf/services`. */
  lastResortText,
  /** @deprecated Import it from `@x/serf/services`. */
  serviceJson,
  /** @deprecated Import it from `@x/serf/services`. */
  serviceTags,
  /** @deprecated Import it from `@x/serf/services`. */
  servicesOf,
  /** @deprecated Import it from `@x/serf/services`. */
  shownState,
  /** @deprecated Import it from `@x/serf/services`. */
  startDrain,
  /** @deprecated Import it from `@x/serf/services`. */
  type AnnouncedService,
  /** @deprecated Import it from `@x/serf/services`. */
  type InstanceJson,
  /** @deprecated Import it from `@x/serf/services`. */
  type ServiceJson,
  /** @deprecated Import it from `@x/serf/services`. */
  type ShownDetails,
  /** @deprecated Import it from `@x/serf/services`. */
  type TagChange,
} from "@x/serf/services";
export {
  /** @deprecated Use `respond` of a query. */
  answerBytes,
  /** @deprecated Use `respond` of a query. */
  respondWithin,
} from "@x/serf/internal";
export {
  /** @deprecated Use `followServices`. */
  directness,
} from "./reader/rpc-follower.ts";
export {
  /** @deprecated Use `client.services` of an RPC client. */
  tagDrains,
} from "../rpc/client/tag-drains.ts";
export type {
  /** @deprecated Import it from `@x/gateway`. */
  AgentLink,
} from "../readiness.ts";
