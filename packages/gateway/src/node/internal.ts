/**
 * Node startup steps for `serf agent`. This internal API may change in any release.
 *
 * @packageDocumentation
 */
export { FullNode, type NodeParts } from "./full-node.ts";
export { type PreparedNode, prepareNode } from "./prepare-node.ts";
export { SettingError } from "./start-parts.ts";
