/**
 * Serialises the catalogue's per-member state, for replication to another local process and for
 * persistence across restarts. Times are stored as ages, because processes do not share a monotonic
 * clock.
 */
import type { TaggedMember } from "../instance/instance.ts";
import {
  type DocumentLookup,
  type HeardAnnouncement,
  type MemberAnnouncements,
  withRecord,
} from "./member-announcements.ts";
import type { MemberFacts } from "./member-table.ts";

/** The serialised state of one member. */
export interface SerialisedMember<Member extends TaggedMember> {
  /** The latest member record. */
  readonly member: Member;
  /** The member's previous announcement, which consumers see until the newest document arrives. */
  readonly previous?: HeardAnnouncement<Member> | undefined;
  readonly askedAgoMs?: number | undefined;
  readonly isOverdue?: boolean | undefined;
  /** Why the latest document was rejected. */
  readonly refusal?: string | undefined;
  readonly failedAgoMs?: number | undefined;
  /** The lower-case names of the services that no longer use this failed member as a fallback. */
  readonly forgotten?: readonly string[] | undefined;
  /** The IDs of instances that failed a connection test while the agent was not isolated. */
  readonly refused?: readonly string[] | undefined;
  /** Whether this failed member was only suspected when the agent became isolated. */
  readonly wasSuspectedAlone?: boolean | undefined;
  /**
   * Whether the member is missing, meaning that the agent has not seen it since restarting. The
   * field must keep this name, because the name appears in state files and RPC messages.
   */
  readonly isAbsent?: boolean | undefined;
  /**
   * How long ago the member was marked as missing, which happens when the agent restarts. Set only
   * for a missing member.
   */
  readonly missedAgoMs?: number | undefined;
  /**
   * Whether this missing member is known only from another node's state files, for example files
   * that were included in a machine image.
   */
  readonly isInherited?: boolean | undefined;
}

/** A set of serialised members and the service documents that they reference. */
export interface SerialisedCatalogue<Member extends TaggedMember> {
  readonly members: readonly SerialisedMember<Member>[];
  /** Pairs of a document's hash and its JSON. */
  readonly documents: readonly (readonly [string, string])[];
}

/** Serialises a member's announcements. */
export function serialiseAnnouncements<Member extends TaggedMember>(
  { member, shown, waiting, requestedMs, isOverdue }: MemberAnnouncements<Member>,
  nowMs: number,
): SerialisedMember<Member> {
  if (waiting.length === 0) return { member };
  return {
    member,
    previous: shown,
    askedAgoMs: requestedMs === undefined ? undefined : nowMs - requestedMs,
    isOverdue,
  };
}

/**
 * The inverse of `serialiseAnnouncements`.
 *
 * @param existing - the importing catalogue's existing state for the member. If the serialised
 *   state has no `previous` announcement, consumers keep seeing the announcement in `existing`
 *   until the newest document is available.
 */
export function restoreAnnouncements<Member extends TaggedMember>(
  { member, previous, askedAgoMs, isOverdue }: SerialisedMember<Member>,
  existing: MemberAnnouncements<Member> | undefined,
  { documents, nowMs }: { readonly documents: DocumentLookup; readonly nowMs: number },
): MemberAnnouncements<Member> {
  const requestedMs = askedAgoMs === undefined ? undefined : nowMs - askedAgoMs;
  return withRecord(
    { member, shown: previous ?? existing?.shown, waiting: [], requestedMs, isOverdue },
    member,
    documents,
  );
}

/** Serialises the fields that apply only to failed or missing members. */
export function serialiseFailure(
  { failedMs = 0, missedMs, refused, isInherited }: MemberFacts<TaggedMember>,
  nowMs: number,
): Omit<SerialisedMember<never>, "member"> {
  const failed = { failedAgoMs: nowMs - failedMs, refused, isAbsent: missedMs !== undefined };
  return missedMs === undefined
    ? failed
    : { ...failed, missedAgoMs: nowMs - missedMs, isInherited };
}

/** The inverse of `serialiseFailure`. */
export function restoreFailure(
  memory: SerialisedMember<TaggedMember>,
  nowMs: number,
): Omit<MemberFacts<never>, "announcements"> {
  const { failedAgoMs, forgotten, refused, isAbsent, missedAgoMs = 0, isInherited } = memory;
  const failedMs = failedAgoMs === undefined ? undefined : nowMs - failedAgoMs;
  const missedMs = isAbsent === true ? nowMs - missedAgoMs : undefined;
  return { failedMs, forgotten, refused, missedMs, isInherited };
}

/**
 * Marks every persisted member as missing after an agent restart. Members that were alive are
 * treated as having just failed, and members that had already failed keep their failure time.
 *
 * @param ageMs - the time since the state was saved.
 * @param areInherited - whether the state was saved under another node name.
 */
export function afterRestart<Member extends TaggedMember>(
  serialised: SerialisedCatalogue<Member>,
  { ageMs, areInherited }: { readonly ageMs: number; readonly areInherited: boolean },
): SerialisedCatalogue<Member> {
  const members = serialised.members
    .filter(({ member }) => mayBeRemembered(member))
    .map(({ member, previous, failedAgoMs, forgotten, refused, isInherited }) => {
      const hasFailed = member.status === "failed" && failedAgoMs !== undefined;
      return {
        member: { ...member, status: "failed" },
        previous,
        failedAgoMs: hasFailed ? failedAgoMs + ageMs : 0,
        forgotten,
        refused,
        isAbsent: true,
        isInherited: areInherited || isInherited,
      };
    });
  return { ...serialised, members };
}

/** Whether to retain a member across a restart. Members that left gracefully are dropped. */
export function mayBeRemembered({ status }: TaggedMember): boolean {
  return status === "alive" || status === "failed";
}
