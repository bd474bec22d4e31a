/**
 * `@x/agent/rpc-client/internal`: parts of the RPC client, for our own packages. Any version may change it.
 *
 * @packageDocumentation
 */
export { NO_ROOM } from "../codec/command.ts";
