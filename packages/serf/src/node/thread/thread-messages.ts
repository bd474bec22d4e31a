/** The plain data that the worker sends to the parent thread, since methods cannot be cloned. */
import type { Member } from "../../member.ts";
import type { MemberEvent, QueryEvent, UserEvent } from "../../serf-event.ts";
import type { RunningQuery } from "../running-serf.ts";

/** A cloneable event. A query carries a `key` to respond with, and the worker's time of sending. */
export type SerialisedEvent =
  | MemberEvent
  | UserEvent
  | (Omit<QueryEvent, "respond"> & { readonly key: number; readonly sentMs: number });

/** The fields of a query that can change while it runs. */
export interface QueryProgress extends Pick<RunningQuery, "lamportTime" | "expected"> {
  readonly missing: readonly string[];
}

/** A query that the parent thread has started. */
export interface StartedQuery extends Pick<RunningQuery, "id"> {
  readonly progress: QueryProgress;
  readonly key: number;
  /**
   * The time left until the deadline. It is relative, because the threads' clock origins may
   * differ.
   */
  readonly leftMs: number;
}

/** The members at one revision. */
export interface MemberList {
  readonly revision: number;
  readonly members: readonly Member[];
}
