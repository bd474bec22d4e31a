/**
 * What a catalogue knows of a member, as plain data for another catalogue: one in another process of
 * the machine, or the next one after a restart. Times are ages, since the two share no clock.
 */
import type { TaggedMember } from "../instance/instance.ts";
import {
  type DocumentLookup,
  type HeardAnnouncement,
  type MemberAnnouncements,
  withRecord,
} from "./member-announcements.ts";
import type { MemberFacts } from "./member-table.ts";

/** One member. */
export interface MemberMemory<Member extends TaggedMember> {
  /** Its newest record. */
  readonly member: Member;
  /** The announcement that stands while the document of that record is missing. */
  readonly previous?: HeardAnnouncement<Member> | undefined;
  readonly askedAgoMs?: number | undefined;
  readonly isOverdue?: boolean | undefined;
  /** Why that document is refused. */
  readonly refusal?: string | undefined;
  readonly failedAgoMs?: number | undefined;
  /** The services, in lower case, for which it is no last resort any more. */
  readonly forgotten?: readonly string[] | undefined;
  /** The ids of its instances at which a try has failed while the agent saw others. */
  readonly refused?: readonly string[] | undefined;
  /** It is missing. Files and RPC keep this name for earlier releases. */
  readonly isAbsent?: boolean | undefined;
  /** For a missing member: the time since the agent's start. */
  readonly missedAgoMs?: number | undefined;
  /** It is missing only since the agent has started from the files of another node name. */
  readonly isInherited?: boolean | undefined;
}

/** Some members, with the documents that they need. */
export interface Memories<Member extends TaggedMember> {
  readonly members: readonly MemberMemory<Member>[];
  /** Hash and text. */
  readonly documents: readonly (readonly [string, string])[];
}

/** The part of a memory that says which announcement stands. */
export function serialiseAnnouncements<Member extends TaggedMember>(
  { member, shown, waiting, askedMs, isOverdue }: MemberAnnouncements<Member>,
  nowMs: number,
): MemberMemory<Member> {
  if (waiting.length === 0) return { member };
  return {
    member,
    previous: shown,
    askedAgoMs: askedMs === undefined ? undefined : nowMs - askedMs,
    isOverdue,
  };
}

/**
 * The reverse of `heardMemory`.
 *
 * @param own - what this catalogue knew. It stands while the other one has no document for the member.
 */
export function restoreAnnouncements<Member extends TaggedMember>(
  { member, previous, askedAgoMs, isOverdue }: MemberMemory<Member>,
  own: MemberAnnouncements<Member> | undefined,
  { documents, nowMs }: { readonly documents: DocumentLookup; readonly nowMs: number },
): MemberAnnouncements<Member> {
  const askedMs = askedAgoMs === undefined ? undefined : nowMs - askedAgoMs;
  return withRecord(
    { member, shown: previous ?? own?.shown, waiting: [], askedMs, isOverdue },
    member,
    documents,
  );
}

/** The part of a memory that only a failed or missing member has. */
export function serialiseFailure(
  { failedMs = 0, missedMs, refused, isInherited }: MemberFacts<TaggedMember>,
  nowMs: number,
): Omit<MemberMemory<never>, "member"> {
  const failed = { failedAgoMs: nowMs - failedMs, refused, isAbsent: missedMs !== undefined };
  return missedMs === undefined
    ? failed
    : { ...failed, missedAgoMs: nowMs - missedMs, isInherited };
}

/** The reverse of `failureMemory`. */
export function restoreFailure(
  memory: MemberMemory<TaggedMember>,
  nowMs: number,
): Omit<MemberFacts<never>, "heard"> {
  const { failedAgoMs, forgotten, refused, isAbsent, missedAgoMs = 0, isInherited } = memory;
  const failedMs = failedAgoMs === undefined ? undefined : nowMs - failedAgoMs;
  const missedMs = isAbsent === true ? nowMs - missedAgoMs : undefined;
  return { failedMs, forgotten, refused, missedMs, isInherited };
}

/**
 * What counts after a restart of the agent: every member is missing. The time of one that was alive
 * begins now, and that of a failed one goes on.
 *
 * @param ageMs - how old the memories are.
 * @param areInherited - whether they are those of another node name.
 */
export function afterRestart<Member extends TaggedMember>(
  memories: Memories<Member>,
  { ageMs, areInherited }: { readonly ageMs: number; readonly areInherited: boolean },
): Memories<Member> {
  const members = memories.members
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
  return { ...memories, members };
}

/** A member that has left is not missed. */
export function mayBeRemembered({ status }: TaggedMember): boolean {
  return status === "alive" || status === "failed";
}
