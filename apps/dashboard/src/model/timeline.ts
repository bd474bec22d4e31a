/**
 * The events of the cluster, the newest last, with one entry for what has one cause.
 *
 * An agent reports an incident in pieces: each member is suspected, fails some seconds later, and
 * may then turn out to be cut off with others. Each later piece takes the place of the earlier ones.
 *
 * Entries are immutable. When one changes it is replaced, so that a paused view does not change.
 */
import type {
  Happening,
  KeyHappening,
  MemberHappening,
  MemberHappeningKind,
} from "../source/cluster-source.ts";

/** A change of members. */
export interface MemberEntry {
  readonly id: number;
  readonly kind: MemberHappeningKind;
  readonly atMs: number;
  readonly names: readonly string[];
  /** What has changed, if it is known better than `kind` says. */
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
      /** How many equal events there were within the second. */
      readonly count: number;
    }
  | {
      readonly id: number;
      readonly kind: "key";
      readonly atMs: number;
      /** The steps of a change of keys, in order. */
      readonly steps: readonly KeyHappening["step"][];
    }
  | { readonly id: number; readonly kind: "gap"; readonly atMs: number; readonly count: number };

/** How many entries are kept. The oldest are dropped first. */
export const TIMELINE_LIMIT = 1_000;
/** How many of the last entries are searched for one that a new event belongs to. */
const LOOK_BACK = 16;
/** Members that are lost together are found one by one, within about this time. */
const INCIDENT_MS = 30_000;
/** For how long an entry takes in further events of its kind; a second for those not named. */
const TOGETHER_MS: Partial<Record<TimelineEntry["kind"], number>> = {
  "member-suspected": INCIDENT_MS,
  "suspicion-refuted": INCIDENT_MS,
  "member-failed": INCIDENT_MS,
  "member-partition": 2 * INCIDENT_MS,
  "member-partition-healed": 2 * INCIDENT_MS,
  key: 60_000,
};
/** The kind of entry that an event makes needless for its members. */
const REPLACES: Partial<Record<MemberHappeningKind, MemberHappeningKind>> = {
  "member-failed": "member-suspected",
  "suspicion-refuted": "member-suspected",
  "member-partition": "member-failed",
  "member-partition-healed": "member-join",
};
/** A suspicion lasts at most this long, and a split is reported sooner after its failures. */
const REPLACES_MS = 120_000;

export class Timeline {
  #entries: TimelineEntry[] = [];
  #nextId = 1;

  /** The oldest first. After a change there is a new array. */
  get entries(): readonly TimelineEntry[] {
    return this.#entries;
  }

  add(told: Happening): void {
    const entries = [...this.#entries];
    const happening = "names" in told ? replaceEarlier(entries, told) : told;
    const at = placeOf(entries, happening.atMs);
    const index = partnerOf(entries, at, happening);
    const partner = entries[index];
    if (partner === undefined) {
      entries.splice(at, 0, entryOf(happening, this.#nextId));
      this.#nextId += 1;
    } else entries[index] = joined(partner, happening);
    if (entries.length > TIMELINE_LIMIT) entries.shift();
    this.#entries = entries;
  }

  /** The events of one member, the oldest first. */
  of(name: string): readonly TimelineEntry[] {
    return this.#entries.filter((entry) => "names" in entry && entry.names.includes(name));
  }
}

/**
 * Takes the members of an event out of the entries that it replaces.
 *
 * @returns the event as it is to be shown. A split and its end have the time at which they began.
 */
function replaceEarlier(entries: TimelineEntry[], happening: MemberHappening): MemberHappening {
  const { kind } = happening;
  const replaced = REPLACES[kind];
  if (replaced === undefined) return happening;
  const isSplit = kind === "member-partition" || kind === "member-partition-healed";
  // Only the last entry of each member is replaced: earlier ones belong to earlier incidents.
  const open = new Set(happening.names);
  let { atMs } = happening;
  for (let index = placeOf(entries, atMs) - 1; index >= 0 && open.size > 0; index -= 1) {
    const entry = entries[index];
    if (entry === undefined || happening.atMs - entry.atMs > REPLACES_MS) break;
    if (entry.kind !== replaced) continue;
    const names = entry.names.filter((name) => !open.delete(name));
    if (names.length === entry.names.length) continue;
    entries.splice(index, 1, ...(names.length > 0 ? [{ ...entry, names }] : []));
    if (isSplit) atMs = entry.atMs;
  }
  return { ...happening, atMs };
}

/**
 * The position after all entries that are not newer, so that late events are in the right place.
 */
function placeOf(entries: readonly TimelineEntry[], atMs: number): number {
  let at = entries.length;
  while (at > 0 && (entries[at - 1]?.atMs ?? 0) > atMs) at -= 1;
  return at;
}

/** @returns the index of the entry that the event belongs to; -1 if there is none. */
function partnerOf(entries: readonly TimelineEntry[], at: number, happening: Happening): number {
  for (let index = at - 1; index >= Math.max(0, at - LOOK_BACK); index -= 1) {
    const entry = entries[index];
    if (entry === undefined) break;
    const isRecent = happening.atMs - entry.atMs <= (TOGETHER_MS[entry.kind] ?? 1_000);
    if (isRecent && belongsTo(entry, happening)) return index;
    // What happens to a member is shown in order: it fails again after it has come back.
    if ("names" in entry && "names" in happening && shareMembers(entry, happening)) break;
  }
  return -1;
}

function belongsTo(entry: TimelineEntry, happening: Happening): boolean {
  if ("payload" in entry && "payload" in happening) {
    const { kind, name, payload } = happening;
    return entry.kind === kind && entry.name === name && entry.payload === payload;
  }
  if (!("names" in entry) || !("names" in happening)) return entry.kind === happening.kind;
  // The last members of a split may be noticed after it was reported.
  const isLate =
    (entry.kind === "member-partition" || entry.kind === "member-partition-healed") &&
    REPLACES[entry.kind] === happening.kind;
  return isLate || (entry.kind === happening.kind && entry.detail === happening.detail);
}

function shareMembers(entry: MemberEntry, { names }: MemberHappening): boolean {
  const changed = new Set(names);
  return entry.names.some((name) => changed.has(name));
}

function entryOf(happening: Happening, id: number): TimelineEntry {
  if (happening.kind === "gap") return { id, ...happening };
  const { atMs } = happening;
  if (happening.kind === "key") return { id, kind: "key", atMs, steps: [happening.step] };
  if (!("names" in happening)) return { id, ...happening, count: 1 };
  const { detail, kind, names } = happening;
  return { id, kind, atMs, names, detail };
}

function joined(entry: TimelineEntry, happening: Happening): TimelineEntry {
  if ("names" in entry) {
    if (!("names" in happening)) return entry;
    return { ...entry, names: [...new Set([...entry.names, ...happening.names])] };
  }
  if (entry.kind === "key") {
    if (happening.kind !== "key") return entry;
    const { step } = happening;
    // An agent logs that it has received a step, and then that it has failed.
    const before = step === "refused" ? entry.steps.slice(0, -1) : entry.steps;
    return { ...entry, steps: [...new Set([...before, step])] };
  }
  const more = happening.kind === "gap" ? happening.count : 1;
  return { ...entry, count: entry.count + more };
}
