/**
 * Runs the checks of services, in an agent or beside one. An agent without services does not load
 * this.
 *
 * Read `check-rules.ts`, `running-check.ts` and `service-checks.ts`, then `remote-checks.ts`.
 *
 * @packageDocumentation
 */
export { readServices } from "./declared-service.ts";
export type { DeclaredCheck, DeclaredService, Probe } from "./declared-service.ts";
export { RemoteChecks, type RemoteChecksOptions } from "./remote-checks.ts";
export { readServiceFiles } from "./service-files.ts";
export { type ChecksListener, ServiceChecks } from "./service-checks.ts";
export { checkRoom, checkRoomWithDrain } from "./service-room.ts";
