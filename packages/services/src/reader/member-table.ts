/**
 * The members of a catalogue. Whatever changes about one of them goes through `put`, which decides
 * what is shown of it, and when it needs another look.
 */
import { compare, portTagInstances } from "../announcement/instances-from-tags.ts";
import type { Instance, TaggedMember } from "../instance/instance.ts";
import { Deadlines } from "./deadlines.ts";
import { DocumentCache } from "./document-cache.ts";
import {
  advanceAnnouncements,
  asSuspected,
  announcementDeadlineMs,
  type MemberAnnouncements,
  isStopped,
  visibleInstances,
} from "./member-announcements.ts";
import type { PendingChange, ServiceTable } from "./service-table.ts";

/** For how long an agent that sees nobody presumes a failed or missing member alive, in milliseconds. */
export const PRESUMED_ALIVE_MS = 3_600_000;
/** How many instances of all members a catalogue holds. Each takes about half a kilobyte. */
export const CATALOGUE_INSTANCE_LIMIT = 300_000;
/** The default of `reconnect_timeout`. */
const RECONNECT_TIMEOUT_MS = 86_400_000;

/** What is known of one member. */
export interface MemberFacts<Member extends TaggedMember> {
  readonly heard: MemberAnnouncements<Member>;
  /** When the member failed, or the announcement that is shown of it. */
  readonly failedMs?: number | undefined;
  /** The services for which another catalogue has forgotten it. */
  readonly forgotten?: readonly string[] | undefined;
  /** The ids of its instances at which a try has failed. */
  readonly refused?: readonly string[] | undefined;
  /** For a missing member: when the agent has started without it. */
  readonly missedMs?: number | undefined;
  /** A missing member from the files of another node name. */
  readonly isInherited?: boolean | undefined;
}

/** One member with its instances. */
export interface MemberEntry<Member extends TaggedMember> extends MemberFacts<Member> {
  readonly instances: readonly Instance<Member>[];
  /** All that the instances were made of. */
  readonly madeOf: readonly unknown[];
}

/** What the driver of a catalogue does. */
export interface EntrySettings {
  readonly fetchesDocuments: boolean;
  /** How many instances one call makes. The others wait for `catchUp`. */
  readonly sliceSize: number;
}

/** The members by name, and the sets of them that must be found without a search. */
export class CatalogueMemberTable<Member extends TaggedMember> {
  readonly documentCache: DocumentCache = new DocumentCache();
  readonly alive: Set<string> = new Set();
  /** Failed or missed within `PRESUMED_MS`. */
  readonly recentlyLost: Set<string> = new Set();
  readonly missing: Set<string> = new Set();
  /** They are not in `missing`. */
  readonly inherited: Set<string> = new Set();
  /** Alive, and their newest document is neither here nor given up. */
  readonly awaitingDocument: Set<string> = new Set();
  /** Their instances wait for the next slice. */
  readonly deferred: Set<string> = new Set();
  /** Their instances find no room. */
  readonly leftOut: Set<string> = new Set();
  /** What has changed since `takeChange`. */
  change: PendingChange = { services: new Set(), members: new Set() };
  self = "";
  suspects: ReadonlySet<string> = new Set();
  /** How long after its failure a missing member goes. */
  reconnectTimeoutMs: number = RECONNECT_TIMEOUT_MS;
  readonly #entries = new Map<string, MemberEntry<Member>>();
  readonly #deadlines = new Deadlines();
  readonly #services: ServiceTable<Member>;
  readonly #settings: EntrySettings;
  #sorted: readonly Member[] | undefined;
  #builtInstanceCount = 0;
  #keepsMissing = false;

  constructor(services: ServiceTable<Member>, settings: EntrySettings) {
    this.#services = services;
    this.#settings = settings;
  }

  /** When `catchUp` is due. */
  get nextMs(): number {
    return this.deferred.size > 0 || (this.leftOut.size > 0 && this.#hasRoom)
      ? 0
      : this.#deadlines.nextMs;
  }

  /** Whether missing and inherited members stay, whatever their age. */
  get keepsMissing(): boolean {
    return this.#keepsMissing;
  }

  set keepsMissing(keepsMissing: boolean) {
    if (this.#keepsMissing && !keepsMissing)
      for (const name of [...this.missing, ...this.inherited]) this.#deadlines.set(name, 0);
    this.#keepsMissing = keepsMissing;
  }

  get(name: string): MemberEntry<Member> | undefined {
    return this.#entries.get(name);
  }

  names(): Iterable<string> {
    return this.#entries.keys();
  }

  sorted(): readonly Member[] {
    this.#sorted ??= Array.from(this.#entries.values(), ({ heard }) => heard.member).sort(
      (left, right) => compare(left.name, right.name),
    );
    return this.#sorted;
  }

  /** Ends one call of the catalogue. */
  takeChange(): PendingChange {
    const { change } = this;
    this.change = { services: new Set(), members: new Set() };
    this.#builtInstanceCount = 0;
    return change;
  }

  /** Follows the time, and goes on with the instances that wait. */
  catchUp(nowMs: number): void {
    if (nowMs >= this.#deadlines.nextMs)
      for (const name of this.#deadlines.take(nowMs)) this.refresh(name, nowMs);
    for (const waiting of [this.deferred, this.leftOut]) {
      for (const name of waiting) {
        if (this.#isSliceFull || (waiting === this.leftOut && !this.#hasRoom)) break;
        this.refresh(name, nowMs);
      }
    }
  }

  /** Its instances stay the same objects, so that the tries of the others go on. */
  setRefused(name: string, refused: readonly string[] | undefined): void {
    const entry = this.#entries.get(name);
    if (entry?.failedMs === undefined || entry.refused === refused) return;
    this.#entries.set(name, { ...entry, refused });
    this.#services.connectionTests.invalidate();
    this.change.members.add(name);
  }

  /** The reader sees nobody any more, so its latest tries may have failed because it was being cut off. */
  clearRefused(): void {
    for (const name of this.recentlyLost)
      if (this.#entries.get(name)?.missedMs === undefined) this.setRefused(name, undefined);
  }

  refresh(name: string, nowMs: number): void {
    const entry = this.#entries.get(name);
    if (entry !== undefined) this.put(entry, nowMs);
  }

  put(facts: MemberFacts<Member>, nowMs: number): void {
    const { name, status } = facts.heard.member;
    const before = this.#entries.get(name);
    const newest = advanceAnnouncements(facts.heard, this.documentCache, nowMs);
    const next = this.suspects.has(name) ? asSuspected(newest) : newest;
    const heard = this.#settings.fetchesDocuments ? next : withoutWait(next);
    const hasFailed = status === "failed" || heard.shown?.member.status === "failed";
    // The time of a late document is not that of its member's failure.
    const failsNow =
      status === "failed" && this.alive.has(name) && facts.failedMs === before?.failedMs;
    const failedMs = failsNow ? nowMs : hasFailed ? (facts.failedMs ?? nowMs) : undefined;
    const { missedMs, isInherited = false } = facts;
    const isMissed = missedMs !== undefined;
    const goneMs =
      isMissed && !this.#keepsMissing ? (failedMs ?? nowMs) + this.reconnectTimeoutMs : Infinity;
    if (nowMs >= goneMs) return this.remove(name, nowMs);
    const presumedEndMs = (missedMs ?? failedMs ?? -Infinity) + PRESUMED_ALIVE_MS;
    const isLately = status === "failed" && nowMs < presumedEndMs;
    if (isLately !== this.recentlyLost.has(name)) this.change.members.add(name);
    this.documentCache.updateReferences(name, hashesOf(before?.heard), hashesOf(heard));
    this.#deadlines.set(
      name,
      Math.min(announcementDeadlineMs(heard, nowMs), isLately ? presumedEndMs : Infinity, goneMs),
    );
    setIncluded(this.alive, name, status === "alive");
    setIncluded(this.recentlyLost, name, isLately);
    setIncluded(this.missing, name, isMissed && !isInherited);
    setIncluded(this.inherited, name, isMissed && isInherited);
    setIncluded(
      this.awaitingDocument,
      name,
      status === "alive" && heard.waiting.length > 0 && heard.isGivenUp !== true,
    );
    if (heard.member !== before?.heard.member || missedMs !== before.missedMs) {
      this.#sorted = undefined;
      this.change.members.add(name);
    }
    const { instances = [], madeOf = [] } = before ?? {};
    const { forgotten, refused } = hasFailed ? facts : {};
    const known = { heard, failedMs, forgotten, refused, missedMs, isInherited };
    this.#entries.set(name, this.#withInstances({ ...known, instances, madeOf }, nowMs));
  }

  remove(name: string, nowMs: number): void {
    const before = this.#entries.get(name);
    if (before === undefined) return;
    this.documentCache.updateReferences(name, hashesOf(before.heard), []);
    this.#deadlines.set(name, Infinity);
    const { alive, recentlyLost, missing, inherited, awaitingDocument, deferred, leftOut } = this;
    for (const names of [
      alive,
      recentlyLost,
      missing,
      inherited,
      awaitingDocument,
      deferred,
      leftOut,
    ])
      names.delete(name);
    this.#entries.delete(name);
    this.#sorted = undefined;
    const gone = {
      name,
      member: undefined,
      before: before.instances,
      instances: [],
      failedMsFor: () => undefined,
    };
    this.#services.replace(gone, this.change, nowMs);
  }

  get #hasRoom(): boolean {
    return this.#services.instanceCount < CATALOGUE_INSTANCE_LIMIT;
  }

  get #isSliceFull(): boolean {
    return this.#builtInstanceCount >= this.#settings.sliceSize;
  }

  /** Until a member's turn has come, its earlier instances stand. */
  #withInstances(entry: MemberEntry<Member>, nowMs: number): MemberEntry<Member> {
    const { heard, failedMs, forgotten, instances: before } = entry;
    const { name } = heard.member;
    const isSuspected = this.suspects.has(name);
    const madeOf = [
      heard.shown,
      heard.isOverdue === true && heard.member,
      isSuspected,
      forgotten?.length,
    ];
    const isCurrent =
      madeOf.every((part, at) => part === entry.madeOf[at]) &&
      !(this.leftOut.has(name) && this.#hasRoom);
    setIncluded(this.deferred, name, !isCurrent && this.#isSliceFull);
    if (isCurrent || this.#isSliceFull) return entry;
    const isLeftOut = !this.#hasRoom && name !== this.self && this.#countOf(heard) > before.length;
    setIncluded(this.leftOut, name, isLeftOut);
    const instances = isLeftOut ? [] : visibleInstances(heard, this.documentCache, { isSuspected });
    this.#builtInstanceCount += 1 + Math.max(instances.length, before.length);
    const failedMsFor = (service: string): number | undefined =>
      !isStopped(heard.shown, service) && forgotten?.includes(service) !== true
        ? failedMs
        : undefined;
    this.#services.replace(
      { name, member: heard.member, before, instances, failedMsFor },
      this.change,
      nowMs,
    );
    return { ...entry, instances, madeOf };
  }

  /** About how many instances a member has, without making them. */
  #countOf({ member, shown }: MemberAnnouncements<Member>): number {
    return this.documentCache.find(shown?.hash ?? "")?.length ?? portTagInstances(member).length;
  }
}

/** The hashes of the documents that a member's announcements name. */
function hashesOf(heard: MemberAnnouncements<TaggedMember> | undefined): readonly string[] {
  return [heard?.shown, ...(heard?.waiting ?? [])].flatMap((each) => each?.hash ?? []);
}

/** For a reader that fetches nothing, the newest port tags count at once, and replace the earlier ones. */
function withoutWait<Member extends TaggedMember>(
  heard: MemberAnnouncements<Member>,
): MemberAnnouncements<Member> {
  if (heard.waiting.length === 0) return heard;
  return {
    ...heard,
    shown: heard.shown?.hash === undefined ? undefined : heard.shown,
    isOverdue: true,
  };
}

function setIncluded(names: Set<string>, name: string, isIncluded: boolean): void {
  if (isIncluded) names.add(name);
  else names.delete(name);
}
