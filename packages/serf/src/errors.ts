/** The errors of this package. Input from the network never throws: it is counted and reported. */

/**
 * Why an operation has failed.
 *
 * Callers branch on the code, never on the text. Later versions may add codes.
 */
export type SerfErrorCode =
  /** No address of a `join` answered. `failures` has the reason for each. */
  | "join-failed"
  /** The operation needs a member that has neither left nor been shut down. */
  | "not-alive"
  /** `leave` was called while a leave is running. */
  | "leave-in-progress"
  /** The news was not sent often enough within the broadcast timeout. */
  | "broadcast-timeout"
  /** Encoded tags exceed 512 bytes. */
  | "tags-too-large"
  /** A user event exceeds a limit or fits into no packet. */
  | "event-too-large"
  /** Too many own user events wait for their turn. Wait for room before sending more. */
  | "event-limit"
  /** A query exceeds a limit or fits into no packet. */
  | "query-too-large"
  /** Protocol versions below 4 may not ask queries. */
  | "query-unsupported"
  /** Too many queries of this member are waiting for answers. */
  | "query-limit"
  /** A delivered query can be answered only once. */
  | "response-already-sent"
  | "response-too-large"
  /** The query has ended. */
  | "past-deadline"
  /** The one member that was asked is unknown. */
  | "no-such-member"
  /** It has failed or left. If that was during the call, its handler may have run. */
  | "member-failed"
  /** It has not answered in time. Its handler may have run, or still run. */
  | "query-timeout"
  /** Its handler has thrown, or it has refused the question. `cause` has that error's name, message and code. */
  | "answer-failed"
  /** Its answer is no MessagePack, or `parseAnswer` has refused it. */
  | "answer-undecodable"
  /** No member owns the key that was asked for, or the members disagree about it. */
  | "no-owner"
  /** Key text that is not base64. */
  | "invalid-base64"
  /** The own name is empty, too long, or has characters that are not allowed. */
  | "invalid-name";

/** The reference's words for a refused answer. Source: RPC specification §5.1, respond. */
export const REFUSAL = "failed to respond to key query:";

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
