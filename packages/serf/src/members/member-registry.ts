/**
 * The table of members and their status.
 *
 * It decides every transition between alive, leaving, left and failed, from the events of SWIM and
 * from intents. It returns what has changed; `membership.ts` takes care of events, rebroadcasts and
 * timers. An entry is small: a record shared with SWIM, a status and a few numbers. The object for
 * users is created when it is read.
 *
 * Source: Serf specification §5.
 */
import type { Member as SwimMember } from "@x/swim";
import type { Member, MemberStatus } from "../member.ts";
import type { LamportTime } from "../serf-event.ts";
import { decodeTags } from "../wire/tag-codec.ts";

/** The result for a member's status; `ignored` and `time-only` leave it unchanged. */
export type Transition =
  | "joined"
  | "failed"
  | "left"
  | "leaving"
  | "recovered"
  | "time-only"
  | "ignored";

/** One member of the table. Only the registry changes it. */
export class RegistryEntry {
  /** Shared with the layer below. */
  swimMember: SwimMember;
  status: MemberStatus;
  /** Lamport time of the last accepted intent. */
  statusTime: LamportTime;
  /** The same for join intents alone. */
  joinTime: LamportTime;
  /** Since when it has been leaving, left or failed; monotonic milliseconds. */
  changedAtMs: number = 0;
  /** When it came into the table. */
  firstSeenMs: number = 0;
  /** Erase it as soon as it has left. */
  isPrunePending: boolean = false;
  /** Others have said during the running suspicion that it has left. If it dies now, that is no failure. */
  isReportedLeft: boolean = false;
  /** Position in the registry's list. */
  index: number = -1;

  constructor(swimMember: SwimMember, status: MemberStatus, statusTime: LamportTime) {
    this.swimMember = swimMember;
    this.status = status;
    this.statusTime = this.joinTime = statusTime;
  }

  get name(): string {
    return this.swimMember.name;
  }

  /** Created at each call: users read few members, and a stored object takes a lot of memory. */
  get member(): Member {
    return toMember(this.swimMember, this.status);
  }
}

/** Converts a member of SWIM to one of Serf. */
export function toMember(member: SwimMember, status: MemberStatus): Member {
  return Object.freeze({
    name: member.name,
    endpoint: member.endpoint,
    addressBytes: member.addressBytes,
    tags: decodeTags(member.meta),
    status,
    versions: member.versions,
  });
}

/** Told of each change that is visible in a `Member`, and of suspicions. `undefined` = it was erased. */
export type MemberWatcher = (
  name: string,
  member: Member | undefined,
  isSuspected: boolean,
) => void;

/** The table of members. */
export class MemberRegistry {
  readonly #byName = new Map<string, RegistryEntry>();
  /** An array without gaps, to draw random members in constant time. */
  readonly #list: RegistryEntry[] = [];
  readonly #absent = {
    leaving: new Set<RegistryEntry>(),
    failed: new Set<RegistryEntry>(),
    left: new Set<RegistryEntry>(),
  };

  readonly #watchers = new Set<MemberWatcher>();
  readonly #suspects = new Set<string>();
  #revision = 0;
  #lastAddedMs = -Infinity;

  /** When the last new member came into the table. */
  get lastAddedMs(): number {
    return this.#lastAddedMs;
  }
  /** Counts the changes that are visible in a `Member`. */
  get revision(): number {
    return this.#revision;
  }
  /** Members of every status. */
  get size(): number {
    return this.#list.length;
  }
  /** Members that are alive or leaving. They can still receive news. */
  get presentCount(): number {
    return this.#list.length - this.failed.size - this.left.size;
  }
  get leaving(): ReadonlySet<RegistryEntry> {
    return this.#absent.leaving;
  }
  get failed(): ReadonlySet<RegistryEntry> {
    return this.#absent.failed;
  }
  get left(): ReadonlySet<RegistryEntry> {
    return this.#absent.left;
  }

  find(name: string): RegistryEntry | undefined {
    return this.#byName.get(name);
  }

  /** In no particular order. */
  entries(): readonly RegistryEntry[] {
    return this.#list;
  }

  /** The watcher hears of the present suspects at once. @returns a function that ends this. */
  watch(watcher: MemberWatcher): () => void {
    this.#watchers.add(watcher);
    for (const name of this.#suspects) watcher(name, this.find(name)?.member, true);
    return () => void this.#watchers.delete(watcher);
  }

  /** Any other change of the member ends a suspicion too. */
  setSuspected(entry: RegistryEntry, isSuspected: boolean): void {
    const { name, status } = entry;
    if (!isSuspected) entry.isReportedLeft = false;
    if (isSuspected && status !== "failed") this.#suspects.add(name);
    else if (!this.#suspects.delete(name)) return;
    this.#notifyWatchers(name);
  }

  /**
   * SWIM sees the member alive.
   *
   * Deviation: after a buffered leave the reference lists a new member as leaving. But that leave is mostly one of
   * an earlier life, and nobody tells the member of it. If it does leave, SWIM says so.
   *
   * @param intentTime - that of the buffered intent, so that later copies of it are old; 0 without one.
   */
  joined(member: SwimMember, intentTime: LamportTime, nowMs: number): RegistryEntry {
    const known = this.#byName.get(member.name);
    if (known !== undefined) {
      if (intentTime > known.statusTime) known.statusTime = known.joinTime = intentTime;
      known.swimMember = member;
      this.#noteChange(known);
      this.#setStatus(known, "alive", nowMs);
      return known;
    }
    const entry = new RegistryEntry(member, "none", intentTime);
    entry.index = this.#list.length;
    entry.firstSeenMs = nowMs;
    this.#lastAddedMs = nowMs;
    this.#list.push(entry);
    this.#byName.set(member.name, entry);
    this.#setStatus(entry, "alive", nowMs);
    return entry;
  }

  /**
   * SWIM reports that the member is gone.
   *
   * Deviation: the reference looks only at intents. There, a member whose leave intent was lost
   * counts as failed for a day, although it announced its departure. Here SWIM's information counts
   * too, also for a member that is only shown as failed (`flap-damping.ts`).
   *
   * @param isSelfAnnounced - SWIM knows that the member itself announced its departure.
   */
  departed(member: SwimMember, isSelfAnnounced: boolean, nowMs: number): Transition {
    const entry = this.#byName.get(member.name);
    if (entry === undefined || entry.status === "left") return "ignored";
    if (entry.status === "failed" && !isSelfAnnounced) {
      // SWIM had seen it alive until now, so the time until it is forgotten starts again.
      entry.swimMember = member;
      entry.changedAtMs = nowMs;
      return "ignored";
    }
    const hasLeft = isSelfAnnounced || entry.status === "leaving" || entry.isReportedLeft;
    const transition = hasLeft ? "left" : "failed";
    entry.isReportedLeft = false;
    entry.swimMember = member;
    this.#noteChange(entry);
    this.#setStatus(entry, transition, nowMs);
    return transition;
  }

  /** Its metadata, address or versions changed. */
  updated(member: SwimMember): RegistryEntry | undefined {
    const entry = this.#byName.get(member.name);
    if (entry === undefined) return undefined;
    entry.swimMember = member;
    this.#noteChange(entry);
    return entry;
  }

  /**
   * A newer leave intent. Its time is always stored, or two different ones would be passed on for
   * ever. Deviation: failed → left restarts the time until the member is forgotten; the reference
   * may forget it at once.
   */
  acceptLeave(entry: RegistryEntry, time: LamportTime, nowMs: number): Transition {
    entry.statusTime = time;
    if (entry.status === "alive") {
      this.#setStatus(entry, "leaving", nowMs);
      return "leaving";
    }
    if (entry.status === "failed") {
      this.#setStatus(entry, "left", nowMs);
      return "left";
    }
    return "time-only";
  }

  /** A newer join intent. */
  acceptJoin(entry: RegistryEntry, time: LamportTime, nowMs: number): Transition {
    entry.statusTime = entry.joinTime = time;
    return entry.status === "leaving" ? this.recover(entry, nowMs) : "time-only";
  }

  /** The member seemed to be leaving, but stays. */
  recover(entry: RegistryEntry, nowMs: number): Transition {
    if (entry.status !== "leaving") return "ignored";
    this.#setStatus(entry, "alive", nowMs);
    return "recovered";
  }

  erase(entry: RegistryEntry): void {
    if (this.#byName.get(entry.name) !== entry) return;
    this.#byName.delete(entry.name);
    this.#noteChange(entry);
    for (const members of Object.values(this.#absent)) members.delete(entry);
    const last = this.#list.pop();
    if (last !== undefined && last !== entry) {
      this.#list[entry.index] = last;
      last.index = entry.index;
    }
    entry.index = -1;
  }

  /** Different random members: at most three tries per member of the table, as in the reference. */
  sample(
    count: number,
    random: () => number,
    isEligible: (entry: RegistryEntry) => boolean,
  ): readonly RegistryEntry[] {
    const drawn = new Set<RegistryEntry>();
    for (let left = 3 * this.#list.length; left > 0 && drawn.size < count; left -= 1) {
      const entry = this.#list[Math.floor(random() * this.#list.length)];
      if (entry !== undefined && isEligible(entry)) drawn.add(entry);
    }
    return [...drawn];
  }

  #setStatus(entry: RegistryEntry, status: MemberStatus, nowMs: number): void {
    if (entry.status === status) return;
    for (const members of Object.values(this.#absent)) members.delete(entry);
    if (status === "alive" || status === "none") entry.isPrunePending = false;
    else this.#absent[status].add(entry);
    entry.status = status;
    entry.changedAtMs = nowMs;
    this.#noteChange(entry);
  }

  #noteChange({ name }: RegistryEntry): void {
    this.#revision += 1;
    this.#suspects.delete(name);
    this.#notifyWatchers(name);
  }

  #notifyWatchers(name: string): void {
    for (const watcher of this.#watchers)
      watcher(name, this.find(name)?.member, this.#suspects.has(name));
  }
}
