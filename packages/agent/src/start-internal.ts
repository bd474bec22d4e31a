/**
 * What a full node needs before it starts its agent. Not for programs: it may change in any release.
 *
 * @packageDocumentation
 */
export { standardErrorLog, startConfig } from "./start/agent-defaults.ts";
