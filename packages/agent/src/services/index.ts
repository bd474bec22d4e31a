/**
 * Services for the clients of an agent: everything of `@x/serf/services`, and the outputs of checks.
 *
 * @packageDocumentation
 */
export * from "@x/serf/services";
export { CHECK_QUERY, fetchCheckOutputs } from "./check-query.ts";
export type { AskCluster, CheckAnswers, CheckQuery } from "./check-query.ts";
export { serviceJson } from "./service-json.ts";
export type { AddressedMember, InstanceJson, ServiceJson } from "./service-json.ts";
