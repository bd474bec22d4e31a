/**
 * `@x/agent/services/internal`: what runs checks, for the agent and for the commands. An agent without
 * instances does not load it. Any version may change it.
 *
 * The rules are in `@x/services`. Their driver is `services/member/member-driver.ts`.
 *
 * @internal
 * @packageDocumentation
 */
export { covers, objectOfText, targetText, wordOf } from "@x/services/internal";
export { definitionWarnings, entryWarnings } from "./checks/definition-warnings.ts";
export { findAddresses } from "./checks/host-connection.ts";
export { RunningCheck } from "./checks/running-check.ts";
export { readDefinitionFiles } from "./checks/service-files.ts";
export { RemoteInstances } from "./member/remote-instances.ts";
export { brokenFileText } from "../config/hcl-definitions.ts";
