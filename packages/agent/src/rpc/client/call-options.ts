/** The argument types of the `RpcClient` methods. */
import type { RpcPayload, RpcTags } from "./validate-arguments.ts";
import type { Cancellable } from "./rpc-session.ts";

/**
 * The options of the `RpcClient` methods that return a subscription: `events`, `monitor` and
 * `query`.
 */
export interface SubscribeOptions extends Cancellable {
  /**
   * The maximum number of unread items to buffer. While the buffer is full, new items are dropped
   * and counted in the subscription's `droppedCount`. Default 1024, or 8192 for a query.
   */
  readonly bufferLimit?: number | undefined;
}

/** The filter for `membersFiltered`. */
export interface MembersFilter {
  /**
   * Maps tag names to RE2 expressions that their values must match. A missing tag is matched as an
   * empty string.
   */
  readonly tags?: RpcTags | undefined;
  /** An RE2 expression for the member's status. Default: all statuses. */
  readonly status?: string | undefined;
  /** An RE2 expression for the member's name. Default: all names. */
  readonly name?: string | undefined;
}

/** A query that a client sends through its agent. */
export interface RpcQuery {
  readonly name: string;
  readonly payload?: RpcPayload | undefined;
  /** The names of the members to query. An empty array is an error. Default: all members. */
  readonly filterNodes?: readonly string[] | undefined;
  /**
   * Selects the members to query by tag. Maps tag names to RE2 expressions that must not be empty. A
   * plain word must match a whole value or list item, and a pattern matches anywhere in the value.
   * Default: no filter.
   */
  readonly filterTags?: RpcTags | undefined;
  /** Ask every member for an ack. Default false. */
  readonly ack?: boolean | undefined;
  /** The number of members that relay a copy of each response, from 0 to 255. Default 0. */
  readonly relayFactor?: number | undefined;
  /** The query timeout in milliseconds. If it is 0 or omitted, the agent chooses the timeout. */
  readonly timeoutMs?: number | undefined;
}

/**
 * The tags that `updateTags` sets and deletes.
 *
 * @inline
 */
export interface TagChange {
  /** The tags to add or overwrite. */
  readonly set?: RpcTags | undefined;
  /** The names of the tags to remove. */
  readonly deleted?: readonly string[] | undefined;
}
