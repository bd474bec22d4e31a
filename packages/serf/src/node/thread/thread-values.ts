/** What the thread gives its program in place of objects with methods. */
import type { Member } from "../../member.ts";
import type { MemberEvent, QueryEvent, UserEvent } from "../../serf-event.ts";
import type { RunningQuery } from "../running-serf.ts";

/** An event. A query has a key, with which the program answers it. */
export type SentEvent =
  | MemberEvent
  | UserEvent
  | (Omit<QueryEvent, "respond"> & { readonly key: number });

/** A query that the program has begun. */
export interface BegunQuery extends Pick<RunningQuery, "id" | "lamportTime" | "expected"> {
  readonly key: number;
  /** Until the deadline. The two threads need not count time from the same moment. */
  readonly leftMs: number;
}

/** The members at one revision. */
export interface MemberList {
  readonly revision: number;
  readonly members: readonly Member[];
}
