/**
 * Service discovery for clients of an agent: `followServices`, `serviceClient`, and the types of
 * `client.services`.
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
export {
  type ServiceCallOptions,
  type ServiceClient,
  serviceClient,
  ServiceClientError,
  type ServiceClientOptions,
} from "@x/services/node";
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

export * from "../compat/services-names.ts";
