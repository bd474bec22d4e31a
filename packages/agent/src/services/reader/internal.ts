/**
 * `@x/agent/readers/internal`: catalogue access for the gateway and the CLI. It has no stability
 * guarantee.
 *
 * @packageDocumentation
 */
export { LocalCatalogue, toRpcMember } from "./local-catalogue.ts";
export { followAgent } from "./follow-services.ts";
export { missingMembersOf } from "./missing-members.ts";
export { ChangeLog } from "./change-log.ts";
export { ReconnectingClient } from "./reconnecting-client.ts";
export { CatalogueReplicator } from "./catalogue-replicator.ts";
export type { ConnectionWatchdog } from "./connection-watchdog.ts";
export type { AgentLink, ReaderLink } from "../../readiness.ts";
export type { AskCluster } from "../../rpc/client/check-output-query.ts";
export { compileMembersFilter } from "../../rpc/server/requests/members-filter.ts";
export {
  type ConfirmResponse,
  confirmResponse,
  type ConfirmingReader,
  type ConfirmRequest,
  encodeConfirmRequest,
  emptyServices,
  parseConfirmResponse,
} from "../drain-confirmation-query.ts";
export { CONFIRM_QUERY, SERVICE_QUERIES } from "../../rpc/commands/service-queries.ts";
export { completeBackend } from "../../compat/rpc-backend.ts";
export type { Backend } from "../../rpc/server/requests/backend.ts";
export { tagDrains } from "../../rpc/client/drain-via-tags.ts";
export { fetchInstanceDetails, type InstanceDetails } from "../instance-details-query.ts";
export { completing, linkOf, starting } from "./list-state-conversion.ts";
