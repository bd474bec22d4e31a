import { NO_ROOM, UNSUPPORTED_COMMAND } from "../commands/command.ts";

/** Why an RPC call failed. Use the code, not the message, to distinguish errors. */
export type RpcErrorCode =
  /** The connection could not be opened. */
  | "dial-failed"
  /** A read or write timed out. */
  | "timed-out"
  /** The connection has ended, or `close()` was called. The message is `client closed`. */
  | "client-closed"
  /**
   * The connection ended before the agent accepted a stream, monitor or query. The message is
   * `Stream closed`.
   */
  | "stream-closed"
  /** The agent rejected the request. The message is the agent's, verbatim. */
  | "remote"
  /** The agent sent bytes that are not valid RPC messages. */
  | "protocol"
  /** Too many calls are awaiting a response. */
  | "too-many-calls";

/** The rejection reasons that a client can handle programmatically. Later versions may add more. */
export type RpcRefusal =
  /** Events are arriving faster than the agent can send them. Retry this event later. */
  | "no-room"
  /** The agent does not support the command. */
  | "unsupported-command";

/**
 * Recognises the agent's error messages that a client can act on, and returns `undefined` for any
 * other message. It compares the text because the protocol has no error codes.
 */
export function refusalOf(text: string): RpcRefusal | undefined {
  if (text === UNSUPPORTED_COMMAND) return "unsupported-command";
  return text.startsWith(NO_ROOM) ? "no-room" : undefined;
}

/**
 * The error for a failed RPC connection or call. An aborted call rejects with the reason of the
 * caller's `AbortSignal` instead.
 */
export class RpcError extends Error {
  override readonly name = "RpcError";
  readonly code: RpcErrorCode;

  constructor(code: RpcErrorCode, message: string, options?: { readonly cause?: unknown }) {
    super(message, options);
    this.code = code;
  }

  /** The reason for a `remote` error, if this client recognises the agent's message. */
  get refusal(): RpcRefusal | undefined {
    return this.code === "remote" ? refusalOf(this.message) : undefined;
  }
}
