/**
 * Services for the clients of an agent: everything of `@x/serf/services`, and the outputs of checks.
 *
 * @packageDocumentation
 */
export * from "@x/serf/services";
export type { FollowedServices, FollowServicesOptions } from "@x/serf/services/node";
export { AgentCatalogue, type AgentView } from "../catalogue/agent-catalogue.ts";
export { asksDirectly, followServices } from "../catalogue/follow-services.ts";
export { CHECK_QUERY, fetchCheckOutputs } from "./check-query.ts";
export type { AskCluster, CheckAnswers, CheckQuery } from "./check-query.ts";
