/** The errors of this package. Input from the network never throws: it is counted and reported. */

/**
 * Why an operation has failed.
 *
 * Callers branch on the code, never on the text. Later versions may add codes.
 */
export type SerfErrorCode =
  /** No seed responded to the `join`. `failures` has the reason for each seed. */
  | "join-failed"
  /** The operation needs a member that has neither left nor been shut down. */
  | "not-alive"
  /** `leave` was called while a leave is running. */
  | "leave-in-progress"
  /** The broadcast did not finish retransmitting within the broadcast timeout. */
  | "broadcast-timeout"
  /** Encoded tags exceed 512 bytes. */
  | "tags-too-large"
  /** A user event exceeds a size limit or does not fit in a packet. */
  | "event-too-large"
  /** The outbound user event queue is full. Wait for capacity before sending more. */
  | "event-limit"
  /** A query exceeds a size limit or does not fit in a packet. */
  | "query-too-large"
  /** Queries require protocol version 4 or later. */
  | "query-unsupported"
  /** This member has too many queries in flight. */
  | "query-limit"
  /** A delivered query can be answered only once. */
  | "response-already-sent"
  | "response-too-large"
  /** The query has ended. */
  | "past-deadline"
  /** The target member is unknown. */
  | "no-such-member"
  /**
   * The target member has failed or left. If that happened during the call, its handler may have
   * run.
   */
  | "member-failed"
  /**
   * The target member did not respond in time. Its handler may have run or may still be running.
   */
  | "query-timeout"
  /**
   * The target's handler threw, or the target rejected the request. `cause` has the remote error's
   * name, message and code.
   */
  | "answer-failed"
  /** The response is not valid MessagePack, or `parseAnswer` rejected it. */
  | "answer-undecodable"
  /** No member owns the key that was asked for, or the members disagree about it. */
  | "no-owner"
  /** The key is not valid base64. */
  | "invalid-base64"
  /** The local member's name is empty, too long, or contains invalid characters. */
  | "invalid-name";

/**
 * HashiCorp Serf's message prefix for a rejected response. Source: RPC specification §5.1, respond.
 */
export const RESPOND_ERROR_PREFIX = "failed to respond to key query:";

/** An operation of Serf failed. */
export class SerfError extends Error {
  override readonly name = "SerfError";
  readonly code: SerfErrorCode;
  /** For `join-failed`: one line for each address that did not answer. Otherwise empty. */
  readonly failures: readonly string[];

  constructor(
    code: SerfErrorCode,
    message: string,
    options?: { readonly cause?: unknown; readonly failures?: readonly string[] },
  ) {
    super(message, options?.cause === undefined ? undefined : { cause: options.cause });
    this.code = code;
    this.failures = options?.failures ?? [];
  }
}
