/**
 * What a reader knows of one member, and which of its announcements it shows.
 *
 * An announcement is a member's address, tags and document together. The first two come by gossip,
 * and the document later. A reader never joins the letters of one announcement to the document of
 * another: until the new document is there, the previous announcement stands. Only what takes traffic
 * from the whole member or from a whole name applies to it at once.
 */
import type { ServiceDocument } from "../announcement/service-document.ts";
import { byName, listedInstances, portTagInstances } from "../announcement/instances-from-tags.ts";
import { readDocumentTag } from "../announcement/state-tags.ts";
import {
  type Instance,
  isUsableState,
  memberHost,
  type TaggedMember,
} from "../instance/instance.ts";
import { isDrainTag, tagsWhere } from "../instance/service-tags.ts";

/** A document that has not come this long after the first question makes the previous instances doubtful. */
export const DOCUMENT_OVERDUE_MS = 2_000;
/** After this time they count as a failed member's. */
const DOCUMENT_TIMEOUT_MS = 60_000;

/** One announcement, with what later ones have taken from it. */
export interface HeardAnnouncement<Member extends TaggedMember> {
  readonly member: Member;
  /** Of its document; `undefined` if port tags say everything. */
  readonly hash: string | undefined;
  /** Set if later letters had no usable one: the names, in lower case, that port tags still showed. */
  readonly spared?: readonly string[] | undefined;
  /** The member was suspected while a later one waited. Only that one ends the doubt. */
  readonly wasSuspected?: boolean | undefined;
}

/** One member. Times are monotonic milliseconds. */
export interface MemberAnnouncements<Member extends TaggedMember> {
  /** Its newest record. */
  readonly member: Member;
  /** The newest announcement whose document is there. */
  readonly shown?: HeardAnnouncement<Member> | undefined;
  /** The later ones: one whose document is being fetched, if any, and the newest. */
  readonly waiting: readonly HeardAnnouncement<Member>[];
  /** The first question for one of their documents. */
  readonly askedMs?: number | undefined;
  /** That document was waited for in vain, so `shown` is doubtful, and the newest port tags count too. */
  readonly isOverdue?: boolean | undefined;
  /** The same, but only because of the member's answers. One that is back from a failure gets its time. */
  readonly isLate?: boolean | undefined;
  /** It is refused, or so late that `shown` counts as failed. Nobody waits for it any more. */
  readonly isGivenUp?: boolean | undefined;
}

/** The documents that a reader has. */
export interface DocumentLookup {
  find(hash: string): ServiceDocument | undefined;
  /** Whether a question for it is under way. */
  isAsked(hash: string): boolean;
  refusalOf(hash: string): string | undefined;
}

/** Takes in a new record. Call `advanced` next. */
export function withRecord<Member extends TaggedMember>(
  before: MemberAnnouncements<Member> | undefined,
  member: Member,
  documents: DocumentLookup,
): MemberAnnouncements<Member> {
  const hash = readDocumentTag(member.tags)?.hash;
  const asked = (before?.waiting ?? [])
    .filter((each) => each.hash !== hash && documents.isAsked(each.hash ?? ""))
    .slice(0, 1);
  return {
    ...before,
    member,
    shown: before?.shown && withLaterRestrictions(before.shown, member),
    waiting: [...asked.map((each) => withLaterRestrictions(each, member)), { member, hash }],
  };
}

/** Shows the newest announcement whose document is there, and follows the time. */
export function advanceAnnouncements<Member extends TaggedMember>(
  heard: MemberAnnouncements<Member>,
  documents: DocumentLookup,
  nowMs: number,
): MemberAnnouncements<Member> {
  const { member } = heard;
  const at = heard.waiting.findLastIndex(({ hash }) => !hash || documents.find(hash) !== undefined);
  const next =
    at < 0 ? heard : { member, shown: heard.waiting[at], waiting: heard.waiting.slice(at + 1) };
  if (next.waiting.length === 0) return next;
  const isRefused = documents.refusalOf(next.waiting.at(-1)?.hash ?? "") !== undefined;
  const isAsked = isRefused || next.waiting.some(({ hash = "" }) => documents.isAsked(hash));
  const askedMs = next.askedMs ?? (isAsked ? nowMs : undefined);
  const hasWaited = (limitMs: number): boolean => nowMs >= (askedMs ?? Infinity) + limitMs;
  const isLate = isRefused || hasWaited(DOCUMENT_OVERDUE_MS);
  // Nobody can ask a member that is not alive.
  const isOverdue = next.isOverdue === true || isLate || member.status !== "alive";
  const shown = next.shown && hasWaited(DOCUMENT_TIMEOUT_MS) ? asFailed(next.shown) : next.shown;
  const isGivenUp = isRefused || hasWaited(DOCUMENT_TIMEOUT_MS);
  return { ...next, shown, askedMs, isLate, isOverdue, isGivenUp };
}

/** What counts for a member that is suspected now. */
export function asSuspected<Member extends TaggedMember>(
  heard: MemberAnnouncements<Member>,
): MemberAnnouncements<Member> {
  const { shown, waiting } = heard;
  if (shown === undefined || shown.wasSuspected === true || waiting.length === 0) return heard;
  return { ...heard, shown: { ...shown, wasSuspected: true } };
}

/** When `advanced` has something new to do without any news; `Infinity` if never. */
export function announcementDeadlineMs(
  { askedMs = Infinity }: MemberAnnouncements<TaggedMember>,
  nowMs: number,
): number {
  return (
    [askedMs + DOCUMENT_OVERDUE_MS, askedMs + DOCUMENT_TIMEOUT_MS].find((atMs) => atMs > nowMs) ??
    Infinity
  );
}

/** The instances that a reader shows of a member, sorted by service, then by id. */
export function visibleInstances<Member extends TaggedMember>(
  { member, shown, isOverdue }: MemberAnnouncements<Member>,
  documents: DocumentLookup,
  { isSuspected }: { readonly isSuspected: boolean },
): readonly Instance<Member>[] {
  const document = (shown?.hash === undefined ? undefined : documents.find(shown.hash)) ?? [];
  const standing = (shown === undefined ? [] : listedInstances(shown.member, document)).map(
    (each) =>
      each.isUsable && isStopped(shown, each.service)
        ? { ...each, state: "critical" as const, isUsable: false }
        : each,
  );
  const doubted = (
    instances: readonly Instance<Member>[],
    doubt: Instance["doubt"],
  ): readonly Instance<Member>[] =>
    doubt === undefined
      ? instances
      : instances.map((each) => (each.isUsable ? { ...each, doubt } : each));
  const suspicion = isSuspected ? "suspected" : undefined;
  if (isOverdue !== true) return doubted(standing, shown?.wasSuspected ? "suspected" : suspicion);
  const inPortTags = listedInstances(member, []);
  const outdated = standing.filter(({ id }) => !inPortTags.some((each) => each.id === id));
  return [...doubted(outdated, "outdated"), ...doubted(inPortTags, suspicion)].sort(byName);
}

/** Whether later letters have shown that the announcement has no usable instance of a service left. */
export function isStopped(
  announcement: HeardAnnouncement<TaggedMember> | undefined,
  service: string,
): boolean {
  return announcement?.spared?.includes(service.toLowerCase()) === false;
}

/** An announcement after a later record. What has taken traffic from it once, stays. */
function withLaterRestrictions<Member extends TaggedMember>(
  earlier: HeardAnnouncement<Member>,
  later: Member,
): HeardAnnouncement<Member> {
  const { member } = earlier;
  const drains = tagsWhere(
    later.tags,
    (tag) => isDrainTag(tag) && !Object.hasOwn(member.tags, tag),
  );
  const status = later.status === "alive" ? member.status : later.status;
  const isSame = status === member.status && Object.keys(drains).length === 0;
  const drained = isSame
    ? earlier
    : { ...earlier, member: { ...member, status, tags: { ...member.tags, ...drains } } };
  // A member at another address has failed in between, whether the reader has seen that or not.
  const located = memberHost(later) === memberHost(member) ? drained : asFailed(drained);
  if (readDocumentTag(later.tags)?.states.some(isUsableState) !== false) return located;
  const spared = portTagInstances(later)
    .filter(({ fields, state }) => isUsableState(state) && !isStopped(earlier, fields.service))
    .map(({ fields }) => fields.service.toLowerCase());
  return { ...located, spared };
}

function asFailed<Member extends TaggedMember>(
  heard: HeardAnnouncement<Member>,
): HeardAnnouncement<Member> {
  if (heard.member.status !== "alive") return heard;
  return { ...heard, member: { ...heard.member, status: "failed" } };
}

/** What counts for a missing member. */
export function asMissing<Member extends TaggedMember>(
  heard: MemberAnnouncements<Member>,
  documents: DocumentLookup,
): MemberAnnouncements<Member> {
  return heard.member.status === "failed"
    ? heard
    : withRecord(heard, { ...heard.member, status: "failed" }, documents);
}

/** It no longer waits for this document, unless that is its newest. */
export function withoutSupersededWait<Member extends TaggedMember>(
  heard: MemberAnnouncements<Member>,
  hash: string,
): MemberAnnouncements<Member> {
  const waiting = heard.waiting.filter(
    (each) => each.hash !== hash || each === heard.waiting.at(-1),
  );
  return { ...heard, waiting };
}
