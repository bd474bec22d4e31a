/**
 * Derives timeline entries from events, which must be added in chronological order.
 *
 * Related events share an entry. An agent reports an incident in stages: suspicion, failure and
 * possibly a partition. Each stage replaces the entry for the previous stage.
 *
 * Serf has only one kind of join event, so its meaning follows from the events before it. A failed
 * member that joins has recovered, and an agent that starts reports its cluster as a burst of joins.
 */
import { EVENT_DELAY_MS, type KeyActivity } from "../source/cluster-source.ts";
import {
  DISCOVERY_MS,
  INCIDENT_MS,
  isStart,
  type MemberEntry,
  type MemberEntryKind,
  POSSIBLE_CAUSES,
  type TimelineEntry,
  type TimelineEvent,
} from "./timeline-entry.ts";

/** An event with a unique integer ID. The ID of an entry, rounded down, is its first event's. */
export type StoredEvent = TimelineEvent & { readonly id: number };

type Kind = TimelineEntry["kind"];
/** An entry without its members. */
type Head = Exclude<TimelineEntry, MemberEntry> | Omit<MemberEntry, "names" | "timesMs" | "lastMs">;

/** An entry that can still change. */
interface Group {
  head: Head;
  /** When it happened to each member. */
  readonly times: Map<string, number>;
  /** Only this grouping may change the group. A fork must copy it first. */
  readonly owner: EventGrouping;
  entry?: TimelineEntry | undefined;
}

type Status = "alive" | "failed" | "gone";

const STATUS_AFTER: Partial<Record<TimelineEvent["kind"], Status>> = {
  "listed-as-alive": "alive",
  "member-join": "alive",
  "listed-as-failed": "failed",
  "member-failed": "failed",
  "member-leave": "gone",
  "member-reap": "gone",
};
/** The stages of a failure. */
const FAILURES: readonly Kind[] = ["member-suspected", "member-failed", "member-partition"];
/** What a join can mean. */
const JOINS = ["member-discovered", "member-recovered", "member-join"] as const;
/** The changes that an agent reports in bursts with failures. */
const MEMBERSHIP_CHANGES: readonly Kind[] = ["member-join", "member-recovered", "member-leave"];
/** The time within which events count as simultaneous. */
const SIMULTANEOUS_MS = 1_000;
/** Roughly how long it takes to detect that members which returned together are back. */
const RECOVERY_MS = 10_000;
/** The number of recent entries that a new event may be coalesced with. */
const COALESCE_LOOKBACK_ENTRIES = 16;
/**
 * The coalescing window for each kind of entry. A related event is merged into an entry if it
 * happens within this time after the entry's timestamp. The default is `SIMULTANEOUS_MS`.
 */
const COALESCE_MS: Partial<Record<Kind, number>> = {
  "member-suspected": INCIDENT_MS,
  "member-failed": INCIDENT_MS,
  "member-partition": 2 * INCIDENT_MS,
  "suspicion-refuted": RECOVERY_MS,
  "member-recovered": RECOVERY_MS,
  "member-discovered": EVENT_DELAY_MS,
  key: 60_000,
};
/** Maps each kind of event to the kind of earlier entry that it supersedes. */
const REPLACES: Partial<Record<Kind, Kind>> = {
  "member-failed": "member-suspected",
  "suspicion-refuted": "member-suspected",
  "member-partition": "member-failed",
};
/**
 * The maximum age of a timeline entry that a new event can replace, as when "failed" replaces
 * "suspected". It must exceed both the duration of a suspicion and the time that the agent takes to
 * report a partition.
 */
const REPLACES_MS = 120_000;

export class EventGrouping {
  readonly #ownName: string | undefined;
  #groups: Group[] = [];
  /** Each member's last status. A fork has only those that differ from the original's. */
  readonly #statuses = new Map<string, Status>();
  #original: EventGrouping | undefined;
  /** When the agent last started, or may have started. */
  #startMs = -Infinity;
  /** Until this time, even the join of an unknown member may only be a discovery. */
  #discoveryEndsMs = -Infinity;
  /** When the log reported a start whose join event has not been seen. */
  #loggedStartMs = -Infinity;

  /** @param ownName - the observing agent, whose own join marks its start. */
  constructor(ownName: string | undefined) {
    this.#ownName = ownName;
  }

  /** Returns the entries, oldest first. */
  entries(): readonly TimelineEntry[] {
    return this.#groups.map((group) => (group.entry ??= entryOf(group)));
  }

  /** Returns the members whose last status is `failed`. A fork returns only its own. */
  failedNames(): readonly string[] {
    return [...this.#statuses].filter(([, status]) => status === "failed").map(([name]) => name);
  }

  /** Returns a copy-on-write copy, which is valid until an event is added to the original. */
  fork(): EventGrouping {
    const fork = new EventGrouping(this.#ownName);
    fork.#groups = [...this.#groups];
    fork.#original = this;
    fork.#startMs = this.#startMs;
    fork.#discoveryEndsMs = this.#discoveryEndsMs;
    fork.#loggedStartMs = this.#loggedStartMs;
    return fork;
  }

  add(event: StoredEvent): void {
    const { id, atMs } = event;
    if (event.kind === "agent-started") {
      this.#addStart(event);
      this.#loggedStartMs = atMs;
    } else if (event.kind === "gap") {
      const gap = { id, atMs, kind: "gap", count: event.count } as const;
      if (event.count > 0 || event.isInLog === true) this.#place(gap);
      else this.#addPossibleRestart(gap);
    } else if (event.kind === "key") this.#place({ id, atMs, kind: "key", steps: [event.step] });
    else if ("payload" in event) {
      const { kind, name, payload } = event;
      this.#place({ id, atMs, kind, name, payload, count: 1 });
    } else this.#addMemberEvent(event);
  }

  #addMemberEvent(event: Extract<StoredEvent, { names: unknown }>): void {
    const { id, atMs, kind, names } = event;
    if (kind === "member-join") this.#addJoin(event, names);
    // The joins have already reported the members of a healed partition as recovered.
    else if (
      kind !== "listed-as-alive" &&
      kind !== "listed-as-failed" &&
      kind !== "member-partition-healed"
    ) {
      const times = timesOf(names, atMs);
      const shownMs = this.#replaceEarlier(kind, atMs, times);
      this.#place(
        { id, atMs: shownMs, kind, changes: "changes" in event ? event.changes : undefined },
        times,
      );
    }
    const status = STATUS_AFTER[kind];
    if (status === undefined) return;
    // A member list can be ahead of the delayed event that reports a recovery.
    for (const name of names)
      if (kind !== "listed-as-alive" || this.#statusOf(name) === undefined)
        this.#statuses.set(name, status);
  }

  #statusOf(name: string): Status | undefined {
    return this.#statuses.get(name) ?? (this.#original && this.#original.#statusOf(name));
  }

  #addJoin(event: StoredEvent, names: readonly string[]): void {
    const { id, atMs } = event;
    const others = names.filter((name) => name !== this.#ownName);
    if (others.length < names.length) {
      if (atMs > this.#loggedStartMs + DISCOVERY_MS) this.#addStart(event);
      this.#loggedStartMs = -Infinity;
    }
    const meaningOf = (name: string): (typeof JOINS)[number] => {
      const status = this.#statusOf(name);
      if (status === "failed") return "member-recovered";
      const endsMs = status === "alive" ? this.#startMs + DISCOVERY_MS : this.#discoveryEndsMs;
      return atMs <= endsMs ? "member-discovered" : "member-join";
    };
    const parts = JOINS.map((kind) => others.filter((name) => meaningOf(name) === kind));
    for (const [index, kind] of JOINS.entries()) {
      const [head, times] = [{ id: id + index / 4, atMs, kind }, timesOf(parts[index] ?? [], atMs)];
      if (times.size === 0) continue;
      if (kind === "member-discovered") this.#addDiscovery(head, times);
      else this.#place(head, times);
    }
  }

  #addDiscovery(discovery: Head, times: Group["times"]): void {
    // The first push/pull usually brings all members at once, so later joins are real.
    this.#discoveryEndsMs = Math.min(this.#discoveryEndsMs, discovery.atMs + EVENT_DELAY_MS);
    const index = this.#groups.findLastIndex(({ head }) => head.kind === "gap" || isStart(head));
    const head = this.#groups[index]?.head;
    if (head !== undefined && isStart(head) && discovery.atMs <= head.atMs + RECOVERY_MS)
      this.#merge(index, head, times);
    else this.#place(discovery, times);
  }

  #addStart({ id, atMs }: StoredEvent): void {
    const groups = this.#groups;
    const kind = groups.length === 0 ? "agent-started" : "agent-restarted";
    // The restart explains the gap before it.
    if (groups.at(-1)?.head.kind === "gap") groups.pop();
    groups.push({ head: { id, atMs, kind }, times: new Map(), owner: this });
    [this.#startMs, this.#discoveryEndsMs] = [atMs, atMs + DISCOVERY_MS];
  }

  #addPossibleRestart(gap: Head): void {
    // A sidecar reports a gap of unknown size when it reconnects. That is too late to see the
    // agent's own join, so only the log can show whether the agent has restarted.
    const isRestart =
      this.#groups.at(-1)?.head.kind === "agent-restarted" &&
      gap.atMs <= this.#loggedStartMs + DISCOVERY_MS;
    if (!isRestart) this.#place(gap);
    [this.#startMs, this.#discoveryEndsMs] = [gap.atMs, gap.atMs + DISCOVERY_MS];
  }

  /**
   * Removes members from the earlier groups that their event supersedes. For example, when a member
   * fails, it is removed from the group that reported it as suspected. A group with no members left
   * is deleted.
   *
   * @param times - the event's members. In a partition, each gets the time of its failure.
   * @returns the time to display. A partition takes the time of the earliest group that it
   *   supersedes. It does not supersede failures on both sides of a change, because the later ones
   *   would then be listed before the change.
   */
  #replaceEarlier(kind: MemberEntryKind, atMs: number, times: Map<string, number>): number {
    const replaced = REPLACES[kind];
    const isPartition = kind === "member-partition";
    // For each member, replace only the most recent matching group. Older groups belong to earlier
    // incidents.
    let unmatched = replaced === undefined ? [] : [...times.keys()];
    let shownMs = atMs;
    for (let index = this.#groups.length - 1; unmatched.length > 0; index -= 1) {
      const group = this.#groups[index];
      if (group === undefined || atMs - group.head.atMs > REPLACES_MS) break;
      if (isPartition && unmatched.length < times.size && isChange(group.head)) break;
      if (group.head.kind !== replaced) continue;
      const matched = unmatched.filter((name) => group.times.has(name));
      if (matched.length === 0) continue;
      unmatched = unmatched.filter((name) => !group.times.has(name));
      const remaining = this.#edit(index, group).times;
      for (const name of matched) {
        if (isPartition) times.set(name, remaining.get(name) ?? atMs);
        remaining.delete(name);
      }
      if (isPartition) shownMs = group.head.atMs;
      if (remaining.size === 0) this.#groups.splice(index, 1);
    }
    return shownMs;
  }

  /** Merges an event into the group that it belongs to, or starts a new group. */
  #place(head: Head, times = new Map<string, number>()): void {
    const at = this.#groups.findLastIndex((group) => group.head.atMs <= head.atMs) + 1;
    const isFailure = FAILURES.includes(head.kind);
    let windowMs = Infinity;
    for (let index = at - 1; index >= at - COALESCE_LOOKBACK_ENTRIES; index -= 1) {
      const group = this.#groups[index];
      if (group === undefined || isStart(group.head)) break;
      const { atMs, kind } = group.head;
      const isRecent = head.atMs - atMs <= Math.min(windowMs, COALESCE_MS[kind] ?? SIMULTANEOUS_MS);
      if (isRecent && belongsTo(group.head, head))
        return this.#merge(index, coalesced(group.head, head), times);
      // A failure must not be listed before a change that may have caused it. Joins and leaves come
      // in bursts with failures, so the failures of one burst still share an entry.
      if (isFailure && isChange(group.head)) {
        if (!MEMBERSHIP_CHANGES.includes(kind)) break;
        windowMs = SIMULTANEOUS_MS;
      }
      // Stop searching at a group that involves one of the same members. Merging the event into an
      // even older group would show that member's history out of order.
      if (shareKeys(times, group.times)) break;
    }
    this.#groups.splice(at, 0, { head, times, owner: this });
  }

  #merge(index: number, head: Head, times: ReadonlyMap<string, number>): void {
    const target = this.#groups[index];
    if (target === undefined) return;
    const group = this.#edit(index, target);
    group.head = head;
    for (const [name, atMs] of times) if (!group.times.has(name)) group.times.set(name, atMs);
  }

  /** Prepares the group at an index for a change. */
  #edit(index: number, group: Group): Group {
    const times = group.owner === this ? group.times : new Map(group.times);
    return (this.#groups[index] = { head: group.head, times, owner: this });
  }
}

function timesOf(names: readonly string[], atMs: number): Map<string, number> {
  return new Map(names.map((name) => [name, atMs]));
}

function shareKeys(one: Group["times"], other: Group["times"]): boolean {
  if (one.size > other.size) return shareKeys(other, one);
  return [...one.keys()].some((key) => other.has(key));
}

function isChange({ kind }: Head): boolean {
  return kind === "key" || POSSIBLE_CAUSES.includes(kind);
}

function belongsTo(first: Head, next: Head): boolean {
  // Some members' failures are detected only after the agent has reported the partition.
  if (first.kind === "member-partition" && next.kind === "member-failed") return true;
  if (first.kind !== next.kind) return false;
  if ("payload" in first && "payload" in next)
    return first.name === next.name && first.payload === next.payload;
  if (!("changes" in first) || !("changes" in next)) return true;
  return JSON.stringify(first.changes) === JSON.stringify(next.changes);
}

function coalesced(first: Head, next: Head): Head {
  if ("count" in first && "count" in next) return { ...first, count: first.count + next.count };
  if (first.kind !== "key" || next.kind !== "key") return first;
  // The agent logs each key operation before attempting it, so even an operation that fails is
  // recorded as a step. A `refused` step reports that failure, and therefore replaces the preceding
  // step.
  const before = next.steps.includes("refused") ? first.steps.slice(0, -1) : first.steps;
  return { ...first, steps: [...new Set<KeyActivity["step"]>([...before, ...next.steps])] };
}

function entryOf({ head, times }: Group): TimelineEntry {
  if ("count" in head || head.kind === "key") return head;
  const timesMs = [...times.values()];
  const lastMs = timesMs.reduce((last, atMs) => Math.max(last, atMs), head.atMs);
  return { ...head, names: [...times.keys()], timesMs, lastMs };
}
