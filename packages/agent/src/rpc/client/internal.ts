/**
 * `@x/agent/rpc-client/internal`: RPC client internals for our own packages. This API is unstable.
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
export type { TokenSource } from "./token-source.ts";
