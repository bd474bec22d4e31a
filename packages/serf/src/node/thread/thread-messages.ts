/** The plain data that the worker sends to the parent thread, since methods cannot be cloned. */
import type { Member } from "../../member.ts";
import type { MemberEvent, QueryEvent, UserEvent } from "../../serf-event.ts";
import type { RunningQuery } from "../running-serf.ts";

/**
 * An event in a form that can be sent between threads. A query's `respond` method is replaced by
 * `key`, which the parent thread passes back to respond. `sentMs` is when the worker forwarded the
 * query, on the worker's clock.
 */
export type SerialisedEvent =
  | MemberEvent
  | UserEvent
  | (Omit<QueryEvent, "respond"> & { readonly key: number; readonly sentMs: number });

/** The fields of a query that can change while it runs. */
export interface QueryProgress extends Pick<RunningQuery, "lamportTime" | "expected"> {
  readonly missing: readonly string[];
}

/** The worker's description of a query that it has started on behalf of the parent thread. */
export interface StartedQuery extends Pick<RunningQuery, "id"> {
  readonly progress: QueryProgress;
  readonly key: number;
  /**
   * The milliseconds left until the query's deadline. An absolute time would not work, because the
   * two threads' clocks may have different origins.
   */
  readonly leftMs: number;
}

/** A copy of the member list, with the `memberRevision` at which it was taken. */
export interface MemberList {
  readonly revision: number;
  readonly members: readonly Member[];
}
