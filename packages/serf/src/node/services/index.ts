/**
 * The part of `@x/serf/services` that needs Node.js: a catalogue that is kept current.
 *
 * @packageDocumentation
 */
export { followServices } from "./follow-member.ts";
export type { FollowedServices, FollowServicesOptions } from "@x/services/node/internal";

export * from "../../compat/node/services-names.ts";
