/** What the thread gives its program in place of objects with methods. */
import type { Member } from "../../member.ts";
import type { MemberEvent, QueryEvent, UserEvent } from "../../serf-event.ts";
import type { RunningQuery } from "../running-serf.ts";

/** An event. A query has a key, with which the program answers it, and the thread's time. */
export type SerialisedEvent =
  | MemberEvent
  | UserEvent
  | (Omit<QueryEvent, "respond"> & { readonly key: number; readonly sentMs: number });

/** What may still change about a query. */
export interface QueryProgress extends Pick<RunningQuery, "lamportTime" | "expected"> {
  readonly missing: readonly string[];
}

/** A query that the program has begun. */
export interface StartedQuery extends Pick<RunningQuery, "id"> {
  readonly progress: QueryProgress;
  readonly key: number;
  /** Until the deadline. The two threads need not count time from the same moment. */
  readonly leftMs: number;
}

/** The members at one revision. */
export interface MemberList {
  readonly revision: number;
  readonly members: readonly Member[];
}
