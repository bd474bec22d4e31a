/**
 * What a full node needs before it starts its agent. Not for programs: it may change in any release.
 *
 * @packageDocumentation
 */
export { logKind, programLog } from "./start/program-log.ts";
export { startConfig } from "./start/agent-defaults.ts";
export { checkPlaces } from "./start/misplaced-settings.ts";
