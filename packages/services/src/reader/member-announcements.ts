/**
 * Tracks a remote member's announcements and decides which announcement consumers see.
 *
 * An announcement consists of the member's address, tags and service document. The address and tags
 * arrive by gossip, and the document is fetched later. The state letters in the tags are only valid
 * for the matching document, so the previous announcement stays visible until the new document
 * arrives. Only changes that take a whole member or service out of rotation apply immediately.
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

/**
 * A member's previous instances are deprioritised if its new document has not arrived this long
 * after the first request.
 */
export const DOCUMENT_OVERDUE_MS = 2_000;
/**
 * A member's previous instances are treated as failed if its new document has not arrived this long
 * after the first request.
 */
const DOCUMENT_TIMEOUT_MS = 60_000;

/**
 * One version of a member's address, tags and document hash. Drains and failures from newer
 * versions are applied to it too, so that they take effect before the newer document arrives.
 */
export interface HeardAnnouncement<Member extends TaggedMember> {
  readonly member: Member;
  /** The document hash, or `undefined` if the member uses only port tags. */
  readonly hash: string | undefined;
  /**
   * The lower-case names of the services whose instances in this announcement may still receive
   * traffic. It is `undefined`, meaning no restriction, until a newer announcement marks all the
   * instances in its document as unusable. From then on, it lists only the services that the newer
   * port tags show as usable.
   */
  readonly spared?: readonly string[] | undefined;
  /**
   * Whether the member was suspected while a newer announcement was pending. The instances then
   * stay deprioritised until the newer announcement becomes visible.
   */
  readonly wasSuspected?: boolean | undefined;
}

/** The visible and pending announcements of a member. Times are monotonic milliseconds. */
export interface MemberAnnouncements<Member extends TaggedMember> {
  /** The latest member record. */
  readonly member: Member;
  /** The announcement that consumers see, which is the newest one whose document is available. */
  readonly shown?: HeardAnnouncement<Member> | undefined;
  /**
   * The announcements whose documents have not arrived. There are at most two: the one whose
   * document is being fetched, and the newest.
   */
  readonly waiting: readonly HeardAnnouncement<Member>[];
  /** When a pending document was first requested. */
  readonly askedMs?: number | undefined;
  /**
   * Whether the pending document is late or cannot be fetched. If so, the instances in `shown` are
   * deprioritised and the latest port tags also apply.
   */
  readonly isOverdue?: boolean | undefined;
  /**
   * Whether the pending document was rejected, or was requested more than `DOCUMENT_OVERDUE_MS`
   * ago. Unlike `isOverdue`, this is not set merely because the member failed. Consumers therefore
   * still wait for the document of a member that has just recovered.
   */
  readonly isLate?: boolean | undefined;
  /** Whether consumers have stopped waiting because the document was rejected or timed out. */
  readonly isGivenUp?: boolean | undefined;
}

/** Read-only access to the document cache. */
export interface DocumentLookup {
  find(hash: string): ServiceDocument | undefined;
  /** Whether a request for the document is in flight. */
  isAsked(hash: string): boolean;
  refusalOf(hash: string): string | undefined;
}

/** Adds a new member record as a pending announcement. Call `advanceAnnouncements` next. */
export function withRecord<Member extends TaggedMember>(
  before: MemberAnnouncements<Member> | undefined,
  member: Member,
  documents: DocumentLookup,
): MemberAnnouncements<Member> {
  const hash = readDocumentTag(member.tags)?.hash;
  const requested = (before?.waiting ?? [])
    .filter((each) => each.hash !== hash && documents.isAsked(each.hash ?? ""))
    .slice(0, 1);
  return {
    ...before,
    member,
    shown: before?.shown && withLaterRestrictions(before.shown, member),
    waiting: [...requested.map((each) => withLaterRestrictions(each, member)), { member, hash }],
  };
}

/** Makes the newest announcement with an available document visible, and applies the timeouts. */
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
  const isRejected = documents.refusalOf(next.waiting.at(-1)?.hash ?? "") !== undefined;
  const isRequested = isRejected || next.waiting.some(({ hash = "" }) => documents.isAsked(hash));
  const askedMs = next.askedMs ?? (isRequested ? nowMs : undefined);
  const hasWaited = (limitMs: number): boolean => nowMs >= (askedMs ?? Infinity) + limitMs;
  const isLate = isRejected || hasWaited(DOCUMENT_OVERDUE_MS);
  // A member that is not alive cannot serve its document, so the document is overdue immediately.
  const isOverdue = next.isOverdue === true || isLate || member.status !== "alive";
  const shown = next.shown && hasWaited(DOCUMENT_TIMEOUT_MS) ? asFailed(next.shown) : next.shown;
  const isGivenUp = isRejected || hasWaited(DOCUMENT_TIMEOUT_MS);
  return { ...next, shown, askedMs, isLate, isOverdue, isGivenUp };
}

/** Marks the visible announcement as suspected if a newer announcement is pending. */
export function asSuspected<Member extends TaggedMember>(
  heard: MemberAnnouncements<Member>,
): MemberAnnouncements<Member> {
  const { shown, waiting } = heard;
  if (shown === undefined || shown.wasSuspected === true || waiting.length === 0) return heard;
  return { ...heard, shown: { ...shown, wasSuspected: true } };
}

/** Returns the next timeout for `advanceAnnouncements`, or `Infinity` if there is none. */
export function announcementDeadlineMs(
  { askedMs = Infinity }: MemberAnnouncements<TaggedMember>,
  nowMs: number,
): number {
  return (
    [askedMs + DOCUMENT_OVERDUE_MS, askedMs + DOCUMENT_TIMEOUT_MS].find((atMs) => atMs > nowMs) ??
    Infinity
  );
}

/** Returns the member's instances as consumers see them, sorted by service and then by ID. */
export function visibleInstances<Member extends TaggedMember>(
  { member, shown, isOverdue }: MemberAnnouncements<Member>,
  documents: DocumentLookup,
  { isSuspected }: { readonly isSuspected: boolean },
): readonly Instance<Member>[] {
  const document = (shown?.hash === undefined ? undefined : documents.find(shown.hash)) ?? [];
  const current = (shown === undefined ? [] : listedInstances(shown.member, document)).map((each) =>
    each.isUsable && isStopped(shown, each.service)
      ? { ...each, state: "critical" as const, isUsable: false }
      : each,
  );
  const withDoubt = (
    instances: readonly Instance<Member>[],
    doubt: Instance["doubt"],
  ): readonly Instance<Member>[] =>
    doubt === undefined
      ? instances
      : instances.map((each) => (each.isUsable ? { ...each, doubt } : each));
  const suspicion = isSuspected ? "suspected" : undefined;
  if (isOverdue !== true) return withDoubt(current, shown?.wasSuspected ? "suspected" : suspicion);
  const inPortTags = listedInstances(member, []);
  const outdated = current.filter(({ id }) => !inPortTags.some((each) => each.id === id));
  return [...withDoubt(outdated, "outdated"), ...withDoubt(inPortTags, suspicion)].sort(byName);
}

/** Whether a newer announcement has shown that the member has no usable instance of the service. */
export function isStopped(
  announcement: HeardAnnouncement<TaggedMember> | undefined,
  service: string,
): boolean {
  return announcement?.spared?.includes(service.toLowerCase()) === false;
}

/**
 * Applies the drains and failures in a newer member record to an earlier announcement. They are
 * never undone on the earlier announcement, so a recovery becomes visible only together with the
 * newer document.
 */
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
  // An address change implies that the member went down, even if the failure was not observed.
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

/** Treats a missing member as failed. */
export function asMissing<Member extends TaggedMember>(
  heard: MemberAnnouncements<Member>,
  documents: DocumentLookup,
): MemberAnnouncements<Member> {
  return heard.member.status === "failed"
    ? heard
    : withRecord(heard, { ...heard.member, status: "failed" }, documents);
}

/** Stops waiting for a document, unless it belongs to the member's newest announcement. */
export function withoutSupersededWait<Member extends TaggedMember>(
  heard: MemberAnnouncements<Member>,
  hash: string,
): MemberAnnouncements<Member> {
  const waiting = heard.waiting.filter(
    (each) => each.hash !== hash || each === heard.waiting.at(-1),
  );
  return { ...heard, waiting };
}
