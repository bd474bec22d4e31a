/**
 * Reports for the operator: they go to the log and to counters.
 *
 * No behaviour depends on a report. Received text in a report has a limited length, but may contain
 * control characters: the printer must escape them.
 *
 * Source: Serf specification §3, §5, §6, §10, §11, §15, §16.
 */
import { type Endpoint, type ReportLevel, type SwimReport, swimReportLevel } from "@x/swim";
import type { Member } from "./member.ts";
import type { LamportTime } from "./serf-event.ts";
import type { WireErrorCode } from "@x/swim/wire";

/** One of the three broadcast queues. Local leaves and force-leaves count as intents. */
export type QueueName = "intent" | "event" | "query";

/** A membership change, as named in the log. */
export type MemberChange = "join" | "leave" | "failed" | "update" | "reap";

/** Kinds of messages that arrive from other members. */
export type ReceivedKind = "leave" | "join" | "user-event" | "query" | "query-response" | "relay";

/**
 * Why user events are lost.
 *
 * - `missed`: events from peers never arrived, and the members that were asked no longer have them.
 * - `unsent`: this member left or shut down before any peer was known to have received its events.
 */
export type LossCause = "missed" | "unsent";

/** A diagnostic report emitted by `Serf`. `serfReportLevel` returns the log level. */
export type SerfReport = Readonly<
  /**
   * A membership change, logged as "EventMemberJoin: bar 127.0.0.1". `isForced` marks a
   * force-leave.
   */
  | { kind: "member-changed"; change: MemberChange; member: Member; isForced: boolean }
  /** The member failed and was alive again within the flap timeout. */
  | { kind: "member-flapped"; member: Member }
  /**
   * Flap damping: the member recovered after repeated failures, but stays failed until it has been
   * stable for this long.
   */
  | { kind: "flap-held"; member: Member; failureCount: number; stableMs: number }
  /** Many members failed together, so the network is probably split. Reported once. */
  | {
      kind: "partition-detected";
      /** The members that failed. */
      members: readonly Member[];
      /** How many members are still present, including this one. */
      presentCount: number;
    }
  /** The partition has healed: enough of the failed members have recovered. */
  | {
      kind: "partition-healed";
      /** The members that are back. */
      members: readonly Member[];
      missingCount: number;
      lastedMs: number;
    }
  /** Two clusters merged because a member of one joined the other. */
  | {
      kind: "clusters-merged";
      /** The members of the other cluster. */
      names: readonly string[];
      /** How many members this cluster had. */
      ownCount: number;
    }
  /**
   * A peer joined with the local member's address and port, or with a loopback address while the
   * local address is not loopback.
   */
  | { kind: "address-misleads"; name: string; endpoint: Endpoint }
  /** The member is suspected and can still refute. HashiCorp Serf does not report this. */
  | { kind: "member-suspected"; member: Member }
  /** The member refuted the suspicion. */
  | { kind: "suspicion-refuted"; member: Member }
  /** "messageJoinType: baz". The subject is the name of a member, an event or a query. */
  | { kind: "message-received"; messageKind: ReceivedKind; subject: string }
  | {
      kind: "message-rejected";
      code: WireErrorCode | "clock-jump" | "window-full";
      message: string;
    }
  /**
   * A Lamport clock advanced to an implausibly high value. This member continues to operate
   * normally.
   */
  | {
      kind: "clock-jumped";
      clock: "member" | "event" | "query";
      from: LamportTime;
      to: LamportTime;
    }
  /**
   * A sender skipped implausibly many sequence numbers. This is treated as a loss of an unknown
   * number of events.
   */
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
      /** The error in HashiCorp Serf's wording: "failed to compile filter regex (…): …". */
      message: string;
    }
  /** The push/pull state of another member could not be decoded. */
  | { kind: "remote-state-rejected"; message: string }
  /** This member merged a peer's full state for the first time since startup. */
  | { kind: "state-exchanged" }
  /** A member that is not in the local member list left or was forced to leave. */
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
  /** Two peers share a name, or a peer uses the local member's name. */
  | {
      kind: "name-conflict";
      name: string;
      isOwn: boolean;
      /** Whether the members vote about this member's own name. */
      isPutToVote: boolean;
      existing: Endpoint;
      other: Endpoint;
    }
  /**
   * Peers know this member's name at a different, unresponsive address, probably its address before
   * a restart.
   */
  | { kind: "name-rival-silent"; other: Endpoint }
  /** The name conflict vote has finished. If this member lost, it shuts down. */
  | { kind: "name-conflict-voted"; agreeingCount: number; voteCount: number; hasWon: boolean }
  /** User events were lost. If `mayBeMore` is set, `count` is only a lower bound. */
  | { kind: "events-lost"; cause: LossCause; count: number; mayBeMore?: boolean }
  /** A push/pull contained more events than the merge limit, so the oldest were skipped. */
  | { kind: "state-events-dropped"; droppedCount: number }
  | { kind: "queue-deep"; queue: QueueName; depth: number }
  | { kind: "queue-pruned"; queue: QueueName; droppedCount: number }
  /** A broadcast is too large for this member's packets. */
  | { kind: "broadcast-too-large"; queue: QueueName; bytes: number }
  /** An ack or response was dropped, for example because its query had already ended. */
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
  /** The query was retried for members that had not responded. */
  | { kind: "query-reasked"; name: string; memberCount: number }
  /** A response was retransmitted because the sender retried its query. */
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
 * The reports that are rate-limited because peers can trigger them at will. Debug-level reports
 * that feed counters are exempt.
 */
export const rateLimitedReports: ReadonlySet<SerfReport["kind"]> = new Set([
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

/** Whether the report comes from the membership layer. */
export function isSwimReport(report: SerfReport | SwimReport): report is SwimReport {
  // These two kinds exist in both layers.
  if (report.kind === "name-conflict") return !("isOwn" in report);
  if (report.kind === "broadcast-too-large") return !("queue" in report);
  return !(report.kind in LEVELS);
}

/** Returns the log level of any report that `onReport` receives, matching HashiCorp Serf. */
export function serfReportLevel(report: SerfReport | SwimReport): ReportLevel {
  if (isSwimReport(report)) return swimReportLevel(report);
  if (report.kind === "key-operation" && report.failure !== undefined) return "error";
  if (report.kind === "name-conflict" && report.isOwn) return "error";
  if (report.kind === "name-conflict-voted" && !report.hasWon) return "warn";
  return LEVELS[report.kind];
}
