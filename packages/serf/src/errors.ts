/** The errors of this package. Input from the network never throws: it is counted and reported. */

/** Callers branch on the code, never on the text. */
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
  /** Key text that is not base64. */
  | "invalid-base64"
  /** The own name is empty, too long, or has characters that are not allowed. */
  | "invalid-name";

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
