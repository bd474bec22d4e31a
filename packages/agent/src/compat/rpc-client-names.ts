/** The deprecated names of `@x/agent/rpc-client`. */
export type {
  /** @deprecated Use `connectRpc`. */
  RpcSession,
} from "../rpc/client/rpc-session.ts";
export {
  /** @deprecated Meant for internal use. If you need it, copy its source into your project. */
  NO_ROOM,
} from "../rpc/commands/command.ts";
export {
  /** @deprecated Use a member's `address` property, which is already a string. */
  addressText,
} from "../rpc/client/client-records.ts";
