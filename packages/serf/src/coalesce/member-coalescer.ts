/**
 * Combines many member events into few: for each member, only what has changed at the end of the
 * window.
 *
 * Of join, leave, failed and reap, only the last one of each member counts. It is delivered only if
 * it differs from the last one delivered, so a member that failed and came back within one window
 * causes no event. Each event carries the newest record. A member that joined and was updated in
 * one window gets both events, since programs may wait for either. A member that came back at another
 * address gets its departure and its join, since many programs handle only these. For the same reason, a
 * member that is reaped right after it departs (`force-leave -prune`) gets its departure first.
 *
 * Deviation: in the reference an update hides a join or a failure of the same window, and is
 * delivered again at every later flush; both of its maps grow for ever; and a member that restarts
 * with other tags within one window causes no event at all. A reap also hides a departure there.
 * Source: Serf specification §13, §20 item 13.
 */
import { setBounded } from "../core/bounded-map.ts";
import type { Member } from "../member.ts";
import type { MemberEvent, MemberEventKind, SerfEvent } from "../serf-event.ts";
import type { CoalescePolicy } from "./coalescer.ts";

/** Members gathered before a window closes early: enough for the largest known clusters. */
const PENDING_LIMIT = 65_536;
/** Members whose last delivered event is remembered. For others an event may be delivered twice. */
const REMEMBERED_LIMIT = 262_144;

type ChangeKind = Exclude<MemberEventKind, "member-update">;

/** What happened to one member in this window. */
interface PendingMember {
  readonly change: ChangeKind | undefined;
  readonly isUpdated: boolean;
  /** Whether an update came after `change`. */
  readonly isUpdatedSince: boolean;
  /** Its first failure or leave in this window. */
  readonly departure: MemberEvent | undefined;
  readonly member: Member;
}

interface DeliveredMember {
  readonly change: ChangeKind;
  readonly member: Member;
}

/** Gathers every member event. */
export class MemberCoalescer implements CoalescePolicy {
  readonly #pendingLimit: number;
  readonly #rememberedLimit: number;
  readonly #pending = new Map<string, PendingMember>();
  /** By name, oldest entry first. Reaped members are not in it. */
  readonly #delivered = new Map<string, DeliveredMember>();

  constructor(pendingLimit: number = PENDING_LIMIT, rememberedLimit: number = REMEMBERED_LIMIT) {
    this.#pendingLimit = pendingLimit;
    this.#rememberedLimit = rememberedLimit;
  }

  get isFull(): boolean {
    return this.#pending.size >= this.#pendingLimit;
  }

  /** For how many members the last delivered event is remembered. */
  get rememberedCount(): number {
    return this.#delivered.size;
  }

  accepts(event: SerfEvent): boolean {
    return event.kind !== "user" && event.kind !== "query";
  }

  add(event: SerfEvent): void {
    if (event.kind === "user" || event.kind === "query") return;
    for (const member of event.members) this.#addMember(event.kind, member);
  }

  take(): readonly MemberEvent[] {
    const membersByKind = new Map<ChangeKind, Member[]>();
    const updated: Member[] = [];
    const departures: MemberEvent[] = [];
    for (const [name, pending] of this.#pending) {
      if (pending.departure !== undefined && this.#hidesDeparture(name, pending)) {
        departures.push(pending.departure);
        this.#delivered.delete(name);
      }
      const kind = this.#chooseEvent(name, pending);
      if (kind === "member-update" || (kind === "member-join" && pending.isUpdatedSince)) {
        updated.push(pending.member);
      }
      if (kind === undefined || kind === "member-update") continue;
      const members = membersByKind.get(kind) ?? [];
      members.push(pending.member);
      membersByKind.set(kind, members);
    }
    this.#pending.clear();
    const changes = Array.from(membersByKind, ([kind, members]) => ({ kind, members }));
    const events = [...departures, ...changes];
    // Updates come last, so that a member joins before it is updated.
    return updated.length === 0 ? events : [...events, { kind: "member-update", members: updated }];
  }

  #addMember(kind: MemberEventKind, member: Member): void {
    const before = this.#pending.get(member.name);
    const isUpdate = kind === "member-update";
    const isDeparture = kind === "member-failed" || kind === "member-leave";
    this.#pending.set(member.name, {
      change: isUpdate ? before?.change : kind,
      isUpdated: isUpdate || (before?.isUpdated ?? false),
      isUpdatedSince: isUpdate,
      departure: before?.departure ?? (isDeparture ? { kind, members: [member] } : undefined),
      member,
    });
  }

  /** Whether users believe the member is present, but it was reaped or has rejoined at another address. */
  #hidesDeparture(name: string, { change, member: { endpoint } }: PendingMember): boolean {
    const told = this.#delivered.get(name);
    if (told?.change !== "member-join") return false;
    if (change !== "member-join") return change === "member-reap";
    const { address, port } = told.member.endpoint;
    return address !== endpoint.address || port !== endpoint.port;
  }

  /** Decides which event to deliver for a member, if any, and remembers it as delivered. */
  #chooseEvent(name: string, pending: PendingMember): MemberEventKind | undefined {
    const told = this.#delivered.get(name);
    const change = pending.change ?? told?.change;
    const isNewChange = pending.change !== undefined && pending.change !== told?.change;
    // Only a member that is present can be updated. An update of a member whose departure has been
    // delivered already is dropped.
    const isNewRecord =
      pending.isUpdated || (told !== undefined && !hasSameRecord(told.member, pending.member));
    this.#remember(name, change, pending.member);
    if (isNewChange) return pending.change;
    const isPresent = change === undefined || change === "member-join";
    return isNewRecord && isPresent ? "member-update" : undefined;
  }

  #remember(name: string, change: ChangeKind | undefined, member: Member): void {
    if (change === undefined) return;
    if (change === "member-reap") {
      this.#delivered.delete(name);
      return;
    }
    setBounded(this.#delivered, name, { change, member }, this.#rememberedLimit);
  }
}

/** Whether the two records are equal for users, apart from the status. */
function hasSameRecord(left: Member, right: Member): boolean {
  const leftTags = Object.entries(left.tags);
  return (
    left.endpoint.address === right.endpoint.address &&
    left.endpoint.port === right.endpoint.port &&
    leftTags.length === Object.keys(right.tags).length &&
    leftTags.every(([tag, value]) => Object.hasOwn(right.tags, tag) && right.tags[tag] === value)
  );
}
