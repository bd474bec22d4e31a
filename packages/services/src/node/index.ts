/**
 * The public part of `@x/services` that needs Node.js: the load-balancing client, and document
 * hashing.
 *
 * @packageDocumentation
 */
export { documentHash, hashedDocument } from "./hashed-document.ts";
export { ServiceClientError } from "./client/client-error.ts";
export {
  type ServiceCallOptions,
  type ServiceClient,
  serviceClient,
  type ServiceClientOptions,
} from "./client/service-client.ts";
export type { FollowedServices, FollowServicesOptions } from "./followed-services.ts";
