/**
 * `@x/agent/services/internal`: the member's side of services, for the agent and for the commands. An
 * agent without instances does not load it. Any version may change it.
 *
 * Reading order: `services/definitions/` (what is declared), `services/checks/` (one check),
 * `services/own/` (the instances and their tags), then `state/own-services.ts` for our agent, or
 * `services/own/remote-instances.ts` for `serf check`.
 *
 * @internal
 * @packageDocumentation
 */
export { covers, targetText, wordOf } from "./drain-targets.ts";
export { entryWarnings } from "./services/definitions/definition-warnings.ts";
export { objectOfText } from "./services/definitions/instance-definition.ts";
export { readDefinitionFiles } from "./services/definitions/service-files.ts";
export { RemoteInstances } from "./services/own/remote-instances.ts";
export { AgentInstances, checkStart } from "./state/agent-instances.ts";
