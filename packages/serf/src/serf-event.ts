/** The events that Serf delivers to its user. Source: Serf specification §13. */
import type { Payload } from "./core/arguments.ts";
import type { Member } from "./member.ts";

/** Lamport times are unsigned 64-bit numbers. */
export type LamportTime = bigint;

/** The kinds of membership change. `member-reap`: the member was forgotten after a long absence. */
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

/** A member has sent a user event to all members. */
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
   * @internal `true` if the response is also relayed through peers, which requires a small
   *   response.
   */
  readonly wantsRelays?: boolean;
  /** Milliseconds from delivery until the response deadline. */
  readonly timeoutMs: number;
  /**
   * Sends the response. It can be called only once.
   * @throws {SerfError} `response-already-sent` or `-too-large`, `past-deadline`.
   */
  respond(this: void, payload: Payload): void;
}

/** All events. Use `kind` to distinguish them. */
export type SerfEvent = MemberEvent | UserEvent | QueryEvent;
