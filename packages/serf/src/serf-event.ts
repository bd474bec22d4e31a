/** The events that Serf delivers to the application. Source: Serf specification §13. */
import type { Payload } from "./core/arguments.ts";
import type { Member } from "./member.ts";

/** A value of a Lamport clock, as an unsigned 64-bit integer. */
export type LamportTime = bigint;

/**
 * The kinds of membership change. `member-reap` means that a member that had failed or left was
 * removed from the member list, either after a timeout or by a prune.
 */
export type MemberEventKind =
  | "member-join"
  | "member-leave"
  | "member-failed"
  | "member-update"
  | "member-reap";

/** A membership change that affects one or more members. */
export interface MemberEvent {
  readonly kind: MemberEventKind;
  /** The affected members. There is exactly one unless coalescing is enabled. */
  readonly members: readonly Member[];
}

/** A user event: a named message that a member has broadcast to the whole cluster. */
export interface UserEvent {
  readonly kind: "user";
  readonly lamportTime: LamportTime;
  readonly name: string;
  readonly payload: Uint8Array;
  readonly coalesce: boolean;
}

/** A query received from a member of the cluster. */
export interface QueryEvent {
  readonly kind: "query";
  readonly lamportTime: LamportTime;
  readonly id: number;
  readonly name: string;
  readonly payload: Uint8Array;
  readonly sourceNode: string;
  /**
   * `true` if the query was addressed to a few named members and sent to this member directly. The
   * response can then be up to 96 KiB.
   */
  readonly isDirect?: boolean;
  /**
   * @internal `true` if the requester asked for copies of the response to be relayed through other
   *   members. Only small responses can be relayed.
   */
  readonly wantsRelays?: boolean;
  /** Milliseconds from delivery until the response deadline. */
  readonly timeoutMs: number;
  /**
   * Sends the response. It can be called only once.
   * @throws {SerfError} `response-already-sent`, `response-too-large` or `past-deadline`.
   */
  respond(this: void, payload: Payload): void;
}

/** Any event that Serf delivers to the application. Use `kind` to distinguish them. */
export type SerfEvent = MemberEvent | UserEvent | QueryEvent;
