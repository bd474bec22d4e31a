/**
 * The part of `@x/serf/services` that needs Node.js: a live service catalogue, and a load-balancing
 * client.
 *
 * @packageDocumentation
 */
export { followServices } from "./follow-services.ts";
export {
  type ServiceCallOptions,
  type ServiceClient,
  serviceClient,
  ServiceClientError,
  type ServiceClientOptions,
} from "@x/services/node";
export type { FollowedServices, FollowServicesOptions } from "@x/services/node/internal";

export * from "../../compat/node/services-names.ts";
