/** The events that the timeline stores, and the entries that it derives from them. */
import type {
  Activity,
  KeyActivity,
  MemberActivity,
  MemberActivityKind,
} from "../source/cluster-source.ts";
import type { MemberChange } from "./member-change.ts";

/** A member event, with what exactly changed if that is known. */
export interface ExplainedActivity extends MemberActivity {
  readonly changes?: readonly MemberChange[] | undefined;
}

/** Members that a member list showed with a status of unknown age. They get no entry. */
interface Listing {
  readonly kind: "listed-as-alive" | "listed-as-failed";
  readonly atMs: number;
  readonly names: readonly string[];
}

export type TimelineEvent = (Exclude<Activity, MemberActivity> | ExplainedActivity | Listing) &
  Pick<Activity, "sequence">;

export type MemberEntryKind =
  | Exclude<MemberActivityKind, "member-partition-healed">
  /** A join of a member that had failed. */
  | "member-recovered"
  /** A join that may only show that the observing agent has restarted. */
  | "member-discovered"
  /** A start of the observing agent. The entry names the members that it then discovered. */
  | "agent-started"
  | "agent-restarted";

export interface MemberEntry {
  readonly id: number;
  readonly kind: MemberEntryKind;
  readonly atMs: number;
  readonly names: readonly string[];
  /** When it happened to each member in `names`. */
  readonly timesMs: readonly number[];
  /** The latest of `timesMs`. */
  readonly lastMs: number;
  /** What exactly changed on each of the members, if that is known. */
  readonly changes?: readonly MemberChange[] | undefined;
}

/** Entries are immutable, so that a paused view does not change. */
export type TimelineEntry =
  | MemberEntry
  | {
      readonly id: number;
      readonly kind: "user" | "query";
      readonly atMs: number;
      readonly name: string;
      readonly payload: string;
      /** How many identical events, received within one second, were coalesced into this entry. */
      readonly count: number;
    }
  | {
      readonly id: number;
      readonly kind: "key";
      readonly atMs: number;
      /** The steps of a key rotation, in order. */
      readonly steps: readonly KeyActivity["step"][];
    }
  | { readonly id: number; readonly kind: "gap"; readonly atMs: number; readonly count: number };

/** How long a started agent may take to find its cluster. This is the default `ready_timeout`. */
export const DISCOVERY_MS = 60_000;
/** Roughly how long it takes to detect every failure when several members fail at once. */
export const INCIDENT_MS = 30_000;
/** The kinds of entry that change the cluster, and so may cause a failure. */
export const POSSIBLE_CAUSES: readonly TimelineEntry["kind"][] = [
  "user",
  "member-update",
  "member-join",
  "member-recovered",
  "member-leave",
  "instances-changed",
];

/** Whether the entry reports a start of the observing agent. */
export function isStart({ kind }: Pick<TimelineEntry, "kind">): boolean {
  return kind === "agent-started" || kind === "agent-restarted";
}

/** Whether events just before the entry may have been missed. */
export function isInterruption(entry: TimelineEntry): boolean {
  return entry.kind === "gap" || isStart(entry);
}

/** Returns the members that an entry involves, if any. */
export function namesOf(entry: TimelineEntry): readonly string[] {
  return "names" in entry ? entry.names : [];
}

/** Returns the known changes to the members that an entry involves, if any. */
export function changesOf(entry: TimelineEntry): readonly MemberChange[] {
  return "names" in entry ? (entry.changes ?? []) : [];
}
