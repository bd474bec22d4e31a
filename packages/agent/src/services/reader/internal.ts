/**
 * `@x/agent/readers/internal`: how the gateway and the commands read the services of an agent. Any version
 * may change it.
 *
 * @packageDocumentation
 */
export { OwnCatalogue, toRpcMember } from "./own-catalogue.ts";
export { missingMembersOf } from "./missing-members.ts";
export { RemoteLink } from "./remote-link.ts";
export { RpcFollower } from "./rpc-follower.ts";
export type { WatchedConnection } from "./watched-connection.ts";
export type { AgentLink, ReaderLink } from "../../readiness.ts";
export type { AskCluster } from "../../rpc/client/check-query.ts";
export { compileMembersFilter } from "../../rpc/server/requests/members-filter.ts";
export {
  type ConfirmAnswer,
  confirmAnswer,
  type ConfirmingReader,
  type ConfirmQuestion,
  confirmQuestion,
  emptyServices,
  readConfirmAnswer,
} from "../confirm-query.ts";
export { CONFIRM_QUERY, SERVICE_QUERIES } from "../../rpc/commands/service-queries.ts";
export { completeBackend } from "../../compat/rpc-backend.ts";
export type { Backend } from "../../rpc/server/requests/backend.ts";
export { tagDrains } from "../../rpc/client/tag-drains.ts";
export { fetchInstanceDetails, type InstanceDetails } from "../instance-query.ts";
export { completing, linkOf, starting } from "./state-fields.ts";
