/**
 * Reports for the operator: they go to the log and to counters.
 *
 * No behaviour depends on a report. Received text in a report has a limited length, but may contain
 * control characters: the printer must escape them.
 *
 * Source: Serf specification §3, §5, §6, §10, §11, §15, §16.
 */
import type { Endpoint, ReportLevel } from "@x/swim";
import type { Member } from "./member.ts";
import type { LamportTime } from "./serf-event.ts";
import type { WireErrorCode } from "@x/swim/wire";

/** One of the three broadcast queues. Own leaves and force-leaves count as intents. */
export type QueueName = "intent" | "event" | "query";

/** What happened to a member, as the log says it. */
export type MemberChange = "join" | "leave" | "failed" | "update" | "reap";

/** Kinds of messages that arrive from other members. */
export type ReceivedKind = "leave" | "join" | "user-event" | "query" | "query-response" | "relay";

/**
 * Why user events are lost.
 *
 * - `missed`: events of others have not arrived, and no member that was asked has them any more.
 * - `unsent`: this member has left or shut down, and no other member is known to have these own events.
 */
export type LossCause = "missed" | "unsent";

/** All reports of a Serf. `serfReportLevel` returns the log level. */
export type SerfReport = Readonly<
  /** "EventMemberJoin: bar 127.0.0.1". `forced`: caused by a force-leave. */
  | { kind: "member-changed"; change: MemberChange; member: Member; isForced: boolean }
  /** The member failed and was alive again within the flap timeout. */
  | { kind: "member-flapped"; member: Member }
  /** It is back after several failures, but stays failed until it was stable for this time. */
  | { kind: "flap-held"; member: Member; failureCount: number; stableMs: number }
  /** Many members failed together, so the network is probably split. Reported once. */
  | {
      kind: "partition-detected";
      /** The members that failed. */
      members: readonly Member[];
      /** How many members are still present, including this one. */
      presentCount: number;
    }
  /** The partition has healed: no large share of the members is missing any more. */
  | {
      kind: "partition-healed";
      /** The members that are back. */
      members: readonly Member[];
      missingCount: number;
      lastedMs: number;
    }
  /** Two clusters have become one, because a member of one has joined the other. */
  | {
      kind: "clusters-merged";
      /** The members of the other cluster. */
      names: readonly string[];
      /** How many members this cluster had. */
      ownCount: number;
    }
  /** It has joined with this member's own address and port, or with loopback while this one has another address. */
  | { kind: "address-misleads"; name: string; endpoint: Endpoint }
  /** It does not answer, and has time to say that it is alive. Not told by the reference. */
  | { kind: "member-suspected"; member: Member }
  /** It has said so. */
  | { kind: "suspicion-refuted"; member: Member }
  /** "messageJoinType: baz". The subject is the name of a member, an event or a query. */
  | { kind: "message-received"; messageKind: ReceivedKind; subject: string }
  | {
      kind: "message-rejected";
      code: WireErrorCode | "clock-jump" | "window-full";
      message: string;
    }
  /** A clock has followed a time that no honest count reaches. This member goes on as before. */
  | {
      kind: "clock-jumped";
      clock: "member" | "event" | "query";
      from: LamportTime;
      to: LamportTime;
    }
  /** A sender's events have skipped more numbers than an honest one can. That counts as a loss without a number. */
  | { kind: "event-numbers-jumped"; from: number; to: number }
  /** "received old event deploy from time 3 (current: 900)": too old to tell whether it is new. */
  | {
      kind: "message-outdated";
      messageKind: "user-event" | "query";
      /** Name of the event or query. */
      name: string;
      lamportTime: LamportTime;
      /** This member's clock for events or queries. */
      currentTime: LamportTime;
    }
  /** A query with filters that this member cannot apply, so it does not answer. */
  | {
      kind: "query-filter-unreadable";
      query: string;
      /** In the reference's words: "failed to compile filter regex (…): …". */
      message: string;
    }
  /** The push/pull state of another member could not be decoded. */
  | { kind: "remote-state-rejected"; message: string }
  /** This member has merged the whole state of another one, for the first time since its start. */
  | { kind: "state-exchanged" }
  /** A member that this one does not list has left, or was forced to. */
  | { kind: "stranger-left"; name: string }
  /** "Refuting an older leave intent" about this member. */
  | { kind: "leave-refuted"; lamportTime: LamportTime }
  /** A member announced a leave but did not leave, so it counts as alive again. */
  | { kind: "leaving-recovered"; member: Member }
  | { kind: "intent-buffer-full"; name: string }
  /** "attempting reconnect to bar 127.0.0.1:21001". */
  | { kind: "reconnect-attempted"; name: string; endpoint: Endpoint }
  | { kind: "reconnected"; name: string; endpoint: Endpoint }
  /** "Attempting re-join to previously known node: bar: 127.0.0.1:21001". */
  | { kind: "rejoin-attempted"; name: string; address: string }
  /** "Re-joined to previously known node: bar: 127.0.0.1:21001". */
  | { kind: "rejoined"; name: string; address: string }
  /** "Failed to re-join any previously known node". The next attempt follows after the wait. */
  | { kind: "rejoin-failed"; triedCount: number; retryInMs: number }
  | { kind: "leave-timed-out"; stage: "snapshot" | "intent" | "membership" }
  /** "Shutdown without a Leave". */
  | { kind: "shutdown-without-leave" }
  /** Two other members use the same name, or another one uses this member's name. */
  | {
      kind: "name-conflict";
      name: string;
      isOwn: boolean;
      /** Whether the members vote about this member's own name. */
      isPutToVote: boolean;
      existing: Endpoint;
      other: Endpoint;
    }
  /** Others know this member's name at another address, where nothing answers: probably its earlier run. */
  | { kind: "name-rival-silent"; other: Endpoint }
  /** The vote about the own name is over. If this member has lost, it shuts down. */
  | { kind: "name-conflict-voted"; agreeingCount: number; voteCount: number; hasWon: boolean }
  /** User events are lost. With `mayBeMore` their number is not known, and `count` is the least it can be. */
  | { kind: "events-lost"; cause: LossCause; count: number; mayBeMore?: boolean }
  /** A push/pull had more events than are merged at a time. The oldest were not looked at. */
  | { kind: "state-events-dropped"; droppedCount: number }
  | { kind: "queue-deep"; queue: QueueName; depth: number }
  | { kind: "queue-pruned"; queue: QueueName; droppedCount: number }
  /** A broadcast that fits into no packet of this member. */
  | { kind: "broadcast-too-large"; queue: QueueName; bytes: number }
  /** An answer to an unknown query, or one that came too late. */
  | {
      kind: "response-dropped";
      from: string;
      lamportTime: LamportTime;
      reason:
        | "unknown-query"
        | "duplicate-ack"
        | "duplicate-response"
        | "limit-reached"
        | "ack-unwanted"
        | "failure-unwanted";
    }
  /** Members were asked again because their answer did not come. */
  | { kind: "query-reasked"; name: string; memberCount: number }
  /** The same answer was sent again, because the asker repeated its query. */
  | { kind: "answer-repeated"; id: number }
  | { kind: "answer-failed"; query: string; asker: Endpoint | undefined; message: string }
  | {
      kind: "relay-refused";
      reason: "not-an-answer" | "unknown-member" | "rate-limited" | "too-long";
    }
  | { kind: "internal-query-unknown"; name: string }
  /** "Got conflict resolution query for 'foo'". */
  | { kind: "conflict-query-received"; name: string }
  /** "Received install-key query": a member asks for a key operation. */
  | { kind: "key-query-received"; operation: "install" | "use" | "remove" | "list" }
  /** The key operation was carried out on this member, or refused with a message. */
  | {
      kind: "key-operation";
      operation: "install" | "use" | "remove" | "list";
      failure?: string;
      hasNoKeyring?: true;
    }
  | { kind: "coordinate-rejected"; name: string; message: string }
  /** This member has stopped. */
  | { kind: "shut-down"; reason: "requested" | "name-conflict" }
>;

const LEVELS: Readonly<Record<SerfReport["kind"], ReportLevel>> = {
  "member-changed": "info",
  "member-flapped": "info",
  "flap-held": "warn",
  "partition-detected": "warn",
  "partition-healed": "info",
  "clusters-merged": "warn",
  "address-misleads": "warn",
  "member-suspected": "debug",
  "suspicion-refuted": "debug",
  "message-received": "debug",
  "message-rejected": "error",
  "clock-jumped": "warn",
  "event-numbers-jumped": "warn",
  "message-outdated": "warn",
  "query-filter-unreadable": "warn",
  "remote-state-rejected": "error",
  "state-exchanged": "debug",
  "stranger-left": "debug",
  "leave-refuted": "debug",
  "leaving-recovered": "info",
  "intent-buffer-full": "warn",
  "reconnect-attempted": "info",
  reconnected: "debug",
  "rejoin-attempted": "info",
  rejoined: "info",
  "rejoin-failed": "warn",
  "leave-timed-out": "warn",
  "shutdown-without-leave": "warn",
  "name-conflict": "warn",
  "name-rival-silent": "info",
  "name-conflict-voted": "info",
  "events-lost": "error",
  "state-events-dropped": "warn",
  "queue-deep": "warn",
  "queue-pruned": "warn",
  "broadcast-too-large": "error",
  "response-dropped": "debug",
  "query-reasked": "debug",
  "answer-repeated": "debug",
  "answer-failed": "error",
  "relay-refused": "warn",
  "internal-query-unknown": "warn",
  "conflict-query-received": "debug",
  "key-query-received": "info",
  "key-operation": "debug",
  "coordinate-rejected": "debug",
  "shut-down": "info",
};

/**
 * Reports that others can cause without limit, so their rate is limited. Those that are counted
 * anyway and appear only in the debug log are not in this list.
 */
export const provokedReports: ReadonlySet<SerfReport["kind"]> = new Set([
  "message-rejected",
  "clock-jumped",
  "event-numbers-jumped",
  "message-outdated",
  "state-events-dropped",
  "query-filter-unreadable",
  "remote-state-rejected",
  "clusters-merged",
  "address-misleads",
  "leave-refuted",
  "intent-buffer-full",
  "name-conflict",
  "name-rival-silent",
  "broadcast-too-large",
  "answer-repeated",
  "answer-failed",
  "relay-refused",
  "internal-query-unknown",
  "conflict-query-received",
  "key-query-received",
  "key-operation",
]);

/** The level of a report in the reference's log. */
export function serfReportLevel(report: SerfReport): ReportLevel {
  if (report.kind === "key-operation" && report.failure !== undefined) return "error";
  if (report.kind === "name-conflict" && report.isOwn) return "error";
  if (report.kind === "name-conflict-voted" && !report.hasWon) return "warn";
  return LEVELS[report.kind];
}
