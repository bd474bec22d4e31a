/**
 * `@x/agent/rpc-client/internal`: parts of the RPC client, for our own packages. Any version may change it.
 *
 * @packageDocumentation
 */
export { AUTHENTICATION_REQUIRED, NO_ROOM, UNSUPPORTED_COMMAND } from "../commands/command.ts";
export {
  type CallFields,
  callOf,
  type CallResult,
  calls,
  type CallWith,
  type Permission,
} from "../commands/calls.ts";
export { hasReachedNoPeer } from "../../readiness.ts";
