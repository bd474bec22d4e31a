/**
 * What a full node needs before it starts its agent. Not for programs: it may change in any release.
 *
 * @packageDocumentation
 */
export { logKind, programLog } from "./program-log.ts";
export { startConfig } from "./agent-defaults.ts";
export { checkPlaces } from "./misplaced-settings.ts";
