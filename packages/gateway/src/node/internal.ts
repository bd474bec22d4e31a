/**
 * Node startup steps for `serf agent`. This internal API may change in any release.
 *
 * @packageDocumentation
 */
export { FullNode, type NodeParts } from "./full-node.ts";
export type { gatewayChecks, GatewayField } from "./gateway.ts";
export { loadGateway, openNetwork, SettingError } from "./start-parts.ts";
export { changedTokenFiles, readAuthKey, readServicesToken } from "./tokens.ts";
