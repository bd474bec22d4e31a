/**
 * The cluster's event history, oldest first, with related events coalesced into one entry.
 *
 * An agent reports an incident in stages: suspicion, failure and possibly a partition. Each stage
 * replaces the entry for the previous stage.
 *
 * Entries are immutable, so that a paused view does not change.
 */
import type {
  Activity,
  KeyActivity,
  MemberActivity,
  MemberActivityKind,
} from "../source/cluster-source.ts";

/** A timeline entry for a member event. */
export interface MemberEntry {
  readonly id: number;
  readonly kind: MemberActivityKind;
  readonly atMs: number;
  readonly names: readonly string[];
  /** A more specific description than `kind`, if available. */
  readonly detail?: string | undefined;
}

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

/** How many entries are kept. The oldest are dropped first. */
export const TIMELINE_LIMIT = 1_000;
/** The number of recent entries that a new event may be coalesced with. */
const LOOK_BACK = 16;
/** When several members fail at once, the approximate time that it takes to detect all of them. */
const INCIDENT_MS = 30_000;
/**
 * How long after an entry's timestamp further events can be coalesced into it, by kind of entry.
 * Kinds that are not listed use one second.
 */
const COALESCE_MS: Partial<Record<TimelineEntry["kind"], number>> = {
  "member-suspected": INCIDENT_MS,
  "suspicion-refuted": INCIDENT_MS,
  "member-failed": INCIDENT_MS,
  "member-partition": 2 * INCIDENT_MS,
  "member-partition-healed": 2 * INCIDENT_MS,
  key: 60_000,
};
/** Maps each kind of event to the kind of earlier entry that it supersedes. */
const REPLACES: Partial<Record<MemberActivityKind, MemberActivityKind>> = {
  "member-failed": "member-suspected",
  "suspicion-refuted": "member-suspected",
  "member-partition": "member-failed",
  "member-partition-healed": "member-join",
};
/**
 * An event supersedes only entries that are at most this much older. The window is long enough to
 * cover a suspicion, and the agent's delay in reporting a partition.
 */
const REPLACES_MS = 120_000;

export class Timeline {
  #entries: TimelineEntry[] = [];
  #nextId = 1;

  /** The entries, oldest first. Every change creates a new array. */
  get entries(): readonly TimelineEntry[] {
    return this.#entries;
  }

  add(received: Activity): void {
    const entries = [...this.#entries];
    const activity = "names" in received ? replaceEarlier(entries, received) : received;
    const at = insertionIndex(entries, activity.atMs);
    const index = mergeTargetIndex(entries, at, activity);
    const mergeTarget = entries[index];
    if (mergeTarget === undefined) {
      entries.splice(at, 0, entryOf(activity, this.#nextId));
      this.#nextId += 1;
    } else entries[index] = coalesced(mergeTarget, activity);
    if (entries.length > TIMELINE_LIMIT) entries.shift();
    this.#entries = entries;
  }

  /** Returns the entries that involve the named member, oldest first. */
  of(name: string): readonly TimelineEntry[] {
    return this.#entries.filter((entry) => "names" in entry && entry.names.includes(name));
  }
}

/**
 * Removes an event's members from the entries that the event supersedes.
 *
 * @returns the event to display. A partition or partition-healed event is backdated to the earliest
 *   entry that it supersedes.
 */
function replaceEarlier(entries: TimelineEntry[], activity: MemberActivity): MemberActivity {
  const { kind } = activity;
  const replaced = REPLACES[kind];
  if (replaced === undefined) return activity;
  const isPartition = kind === "member-partition" || kind === "member-partition-healed";
  // For each member, replace only the most recent matching entry. Older entries belong to earlier
  // incidents.
  const unmatched = new Set(activity.names);
  let { atMs } = activity;
  for (
    let index = insertionIndex(entries, atMs) - 1;
    index >= 0 && unmatched.size > 0;
    index -= 1
  ) {
    const entry = entries[index];
    if (entry === undefined || activity.atMs - entry.atMs > REPLACES_MS) break;
    if (entry.kind !== replaced) continue;
    const names = entry.names.filter((name) => !unmatched.delete(name));
    if (names.length === entry.names.length) continue;
    entries.splice(index, 1, ...(names.length > 0 ? [{ ...entry, names }] : []));
    if (isPartition) atMs = entry.atMs;
  }
  return { ...activity, atMs };
}

/** Returns the insertion index that keeps the entries in chronological order. */
function insertionIndex(entries: readonly TimelineEntry[], atMs: number): number {
  let at = entries.length;
  while (at > 0 && (entries[at - 1]?.atMs ?? 0) > atMs) at -= 1;
  return at;
}

/**
 * Returns the index of the entry that the event should be coalesced into, or -1 if there is none.
 */
function mergeTargetIndex(
  entries: readonly TimelineEntry[],
  at: number,
  activity: Activity,
): number {
  for (let index = at - 1; index >= Math.max(0, at - LOOK_BACK); index -= 1) {
    const entry = entries[index];
    if (entry === undefined) break;
    const isRecent = activity.atMs - entry.atMs <= (COALESCE_MS[entry.kind] ?? 1_000);
    if (isRecent && belongsTo(entry, activity)) return index;
    // Never coalesce across another event for the same member, which would reorder its history.
    if ("names" in entry && "names" in activity && shareMembers(entry, activity)) break;
  }
  return -1;
}

function belongsTo(entry: TimelineEntry, activity: Activity): boolean {
  if ("payload" in entry && "payload" in activity) {
    const { kind, name, payload } = activity;
    return entry.kind === kind && entry.name === name && entry.payload === payload;
  }
  if (!("names" in entry) || !("names" in activity)) return entry.kind === activity.kind;
  // A failure or rejoin may be detected only after the agent has reported the partition or its
  // healing. Add such a late event to the partition's entry.
  const isLate =
    (entry.kind === "member-partition" || entry.kind === "member-partition-healed") &&
    REPLACES[entry.kind] === activity.kind;
  return isLate || (entry.kind === activity.kind && entry.detail === activity.detail);
}

function shareMembers(entry: MemberEntry, { names }: MemberActivity): boolean {
  const changed = new Set(names);
  return entry.names.some((name) => changed.has(name));
}

function entryOf(activity: Activity, id: number): TimelineEntry {
  if (activity.kind === "gap") return { id, ...activity };
  const { atMs } = activity;
  if (activity.kind === "key") return { id, kind: "key", atMs, steps: [activity.step] };
  if (!("names" in activity)) return { id, ...activity, count: 1 };
  const { detail, kind, names } = activity;
  return { id, kind, atMs, names, detail };
}

function coalesced(entry: TimelineEntry, activity: Activity): TimelineEntry {
  if ("names" in entry) {
    if (!("names" in activity)) return entry;
    return { ...entry, names: [...new Set([...entry.names, ...activity.names])] };
  }
  if (entry.kind === "key") {
    if (activity.kind !== "key") return entry;
    const { step } = activity;
    // The agent logs a key operation on receipt, and logs an error afterwards if the operation
    // fails. `refused` therefore replaces the step before it.
    const before = step === "refused" ? entry.steps.slice(0, -1) : entry.steps;
    return { ...entry, steps: [...new Set([...before, step])] };
  }
  const more = activity.kind === "gap" ? activity.count : 1;
  return { ...entry, count: entry.count + more };
}
