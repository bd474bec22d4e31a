/**
 * `@x/agent/services/internal`: what runs checks, for the agent and for the commands. An agent without
 * instances does not load it. Any version may change it.
 *
 * The rules are in `@x/services`. Their driver is `services/member/member-driver.ts`.
 *
 * @internal
 * @packageDocumentation
 */
export { covers, parseShorthand, describeTarget, quoteIfNeeded } from "@x/services/internal";
export { definitionWarnings, entryWarnings } from "./checks/definition-warnings.ts";
export { findAddresses } from "./checks/resolve-and-connect.ts";
export { RunningCheck } from "./checks/running-check.ts";
export { readDefinitionFiles } from "./checks/service-files.ts";
export { SidecarChecks } from "./member/sidecar-checks.ts";
export { brokenFileText } from "../config/hcl-definitions.ts";
