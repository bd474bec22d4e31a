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
      /** The number of identical events within one second. */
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
/** Approximate time needed to detect all members of a simultaneous failure. */
const INCIDENT_MS = 30_000;
/** Coalescing window for each kind of entry. Other kinds use one second. */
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
 * Maximum age of a superseded entry. It covers a suspicion and the delay in reporting a partition.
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
    const happening = "names" in received ? replaceEarlier(entries, received) : received;
    const at = insertionIndex(entries, happening.atMs);
    const index = mergeTargetIndex(entries, at, happening);
    const mergeTarget = entries[index];
    if (mergeTarget === undefined) {
      entries.splice(at, 0, entryOf(happening, this.#nextId));
      this.#nextId += 1;
    } else entries[index] = joined(mergeTarget, happening);
    if (entries.length > TIMELINE_LIMIT) entries.shift();
    this.#entries = entries;
  }

  /** The events of one member, the oldest first. */
  of(name: string): readonly TimelineEntry[] {
    return this.#entries.filter((entry) => "names" in entry && entry.names.includes(name));
  }
}

/**
 * Removes an event's members from the entries that the event supersedes.
 *
 * @returns the event to display. Partitions and heals are backdated to the first superseded entry.
 */
function replaceEarlier(entries: TimelineEntry[], happening: MemberActivity): MemberActivity {
  const { kind } = happening;
  const replaced = REPLACES[kind];
  if (replaced === undefined) return happening;
  const isPartition = kind === "member-partition" || kind === "member-partition-healed";
  // Only the last entry of each member is replaced: earlier ones belong to earlier incidents.
  const open = new Set(happening.names);
  let { atMs } = happening;
  for (let index = insertionIndex(entries, atMs) - 1; index >= 0 && open.size > 0; index -= 1) {
    const entry = entries[index];
    if (entry === undefined || happening.atMs - entry.atMs > REPLACES_MS) break;
    if (entry.kind !== replaced) continue;
    const names = entry.names.filter((name) => !open.delete(name));
    if (names.length === entry.names.length) continue;
    entries.splice(index, 1, ...(names.length > 0 ? [{ ...entry, names }] : []));
    if (isPartition) atMs = entry.atMs;
  }
  return { ...happening, atMs };
}

/** Returns the insertion index that keeps the entries in chronological order. */
function insertionIndex(entries: readonly TimelineEntry[], atMs: number): number {
  let at = entries.length;
  while (at > 0 && (entries[at - 1]?.atMs ?? 0) > atMs) at -= 1;
  return at;
}

/** @returns the index of the entry that the event belongs to; -1 if there is none. */
function mergeTargetIndex(
  entries: readonly TimelineEntry[],
  at: number,
  happening: Activity,
): number {
  for (let index = at - 1; index >= Math.max(0, at - LOOK_BACK); index -= 1) {
    const entry = entries[index];
    if (entry === undefined) break;
    const isRecent = happening.atMs - entry.atMs <= (COALESCE_MS[entry.kind] ?? 1_000);
    if (isRecent && belongsTo(entry, happening)) return index;
    // Never coalesce across another event for the same member, which would reorder its history.
    if ("names" in entry && "names" in happening && shareMembers(entry, happening)) break;
  }
  return -1;
}

function belongsTo(entry: TimelineEntry, happening: Activity): boolean {
  if ("payload" in entry && "payload" in happening) {
    const { kind, name, payload } = happening;
    return entry.kind === kind && entry.name === name && entry.payload === payload;
  }
  if (!("names" in entry) || !("names" in happening)) return entry.kind === happening.kind;
  // Some failures or rejoins are detected only after the partition or heal was reported.
  const isLate =
    (entry.kind === "member-partition" || entry.kind === "member-partition-healed") &&
    REPLACES[entry.kind] === happening.kind;
  return isLate || (entry.kind === happening.kind && entry.detail === happening.detail);
}

function shareMembers(entry: MemberEntry, { names }: MemberActivity): boolean {
  const changed = new Set(names);
  return entry.names.some((name) => changed.has(name));
}

function entryOf(happening: Activity, id: number): TimelineEntry {
  if (happening.kind === "gap") return { id, ...happening };
  const { atMs } = happening;
  if (happening.kind === "key") return { id, kind: "key", atMs, steps: [happening.step] };
  if (!("names" in happening)) return { id, ...happening, count: 1 };
  const { detail, kind, names } = happening;
  return { id, kind, atMs, names, detail };
}

function joined(entry: TimelineEntry, happening: Activity): TimelineEntry {
  if ("names" in entry) {
    if (!("names" in happening)) return entry;
    return { ...entry, names: [...new Set([...entry.names, ...happening.names])] };
  }
  if (entry.kind === "key") {
    if (happening.kind !== "key") return entry;
    const { step } = happening;
    // The agent logs a step before logging its failure, so a failure replaces the previous step.
    const before = step === "refused" ? entry.steps.slice(0, -1) : entry.steps;
    return { ...entry, steps: [...new Set([...before, step])] };
  }
  const more = happening.kind === "gap" ? happening.count : 1;
  return { ...entry, count: entry.count + more };
}
