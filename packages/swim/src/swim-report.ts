/**
 * Reports: facts for the operator's log and counters.
 *
 * `swimReportLevel` returns the level at which the reference logs the same fact. Text in a report may come
 * from the network. Its length is limited, but a program that prints it must escape control characters.
 *
 * Source: behaviour specification §3, §5, §8, §14.
 */
import type { Endpoint } from "./endpoint.ts";
import type { MemberState } from "./member.ts";
import type { WireErrorCode } from "./wire/index.ts";

/** The reason why a membership update was rejected. */
export type ClaimRefusal =
  /** Invalid protocol versions: a minimum or maximum of 0, or a minimum above the maximum. */
  | "invalid-versions"
  /**
   * A new member has no protocol versions. HashiCorp memberlist would reject any push/pull that
   * contains its record.
   */
  | "missing-versions"
  /** Incarnation 0, which no member announces. */
  | "incarnation-zero"
  /** The incarnation is more than `incarnationJumpLimit` above the known one. */
  | "incarnation-jump"
  /** Not 4 or 16 bytes, or an address at which no member can be reached. */
  | "invalid-address"
  | "invalid-name"
  | "meta-too-large"
  /** Outside `allowedNetworks`. */
  | "network-not-allowed"
  /** The member table has `memberLimit` records. */
  | "table-full"
  /** The delegate's `vetoAlive` hook rejected the member. */
  | "vetoed";

/** Why an exchange with a member over TCP failed. */
export type ExchangeFailureCode =
  | "refused"
  | "timed-out"
  | "unreachable"
  | "reset"
  | "aborted"
  /** The other side sent something that is not a valid message. */
  | "malformed"
  /** The other side closed without an answer. */
  | "closed"
  /** The other side answered with an error message. */
  | "remote-error"
  | "version-mismatch"
  | "merge-vetoed"
  | "name-required"
  | "shut-down";

/** A diagnostic report for the log, such as a failed probe. */
export type SwimReport = Readonly<
  /** "Suspect bar has failed, no acks received". */
  | { kind: "probe-failed"; name: string; endpoint: Endpoint }
  /** A ping could not be sent. The probe continues with indirect pings. */
  | { kind: "probe-send-failed"; name: string; message: string }
  /** "Failed UDP ping: bar (timeout reached)". Indirect pings follow. */
  | { kind: "ping-timed-out"; name: string; endpoint: Endpoint }
  /** The member answers by TCP, but not by UDP. Perhaps the network or a firewall is misconfigured. */
  | { kind: "udp-unreachable"; name: string; endpoint: Endpoint }
  /** "Marking bar as failed, suspect timeout reached (2 peer confirmations)". */
  | { kind: "suspicion-timed-out"; name: string; confirmationCount: number }
  /** "Refuting a dead message (from: foo)"; `from` is empty for an alive message. */
  | { kind: "refuting"; claim: "suspect" | "dead" | "alive"; from: string; incarnation: number }
  /** A suspect or dead message carries the maximum incarnation, so this member cannot refute it. */
  | { kind: "incarnation-exhausted" }
  | { kind: "health-changed"; score: number; previous: number }
  /** In a probe, some relays sent neither an ack nor a nack. */
  | { kind: "nacks-missing"; name: string; missingCount: number }
  /** "Initiating push/pull sync with: bar 127.0.0.1:21001". The name is empty for a bare address. */
  | {
      kind: "push-pull-started";
      name: string;
      endpoint: Endpoint;
      isJoin: boolean;
      /**
       * Present if the push/pull runs ahead of schedule because this member has probably missed
       * updates.
       */
      isExtra?: true;
    }
  | {
      kind: "push-pull-failed";
      name: string;
      endpoint: Endpoint;
      /** If true, the caller of `join` also learns of the failure. */
      isJoin: boolean;
      code: ExchangeFailureCode;
      message: string;
    }
  /** A push/pull was merged. */
  | { kind: "push-pull-merged"; endpoint: Endpoint; memberCount: number; isJoin: boolean }
  /** A received state, or one record of it, has protocol versions that the cluster does not understand. */
  | {
      kind: "version-mismatch";
      endpoint: Endpoint;
      name: string;
      /** Whether the whole exchange was rejected or only this record was skipped. */
      scope: "exchange" | "record";
      message: string;
    }
  /** Some records of a received state were invalid and skipped. The others were merged. */
  | { kind: "members-refused"; endpoint: Endpoint; count: number }
  | { kind: "merge-vetoed"; endpoint: Endpoint; reason: string }
  /** "Stream connection from=127.0.0.1:53016". */
  | { kind: "stream-accepted"; remote: Endpoint }
  /** A connection was closed because of its content or a limit. */
  | {
      kind: "stream-rejected";
      remote: Endpoint;
      code: WireErrorCode | "limit-reached" | "not-allowed" | "timed-out" | "wrong-name";
      message: string;
    }
  | {
      kind: "packet-rejected";
      source: Endpoint;
      code: WireErrorCode | "not-allowed";
      message: string;
    }
  /** A ping for a member with another name. */
  | { kind: "ping-misaddressed"; source: Endpoint; name: string }
  /** An ack or nack matched no pending ping, or came from an address that was not pinged. */
  | { kind: "answer-unexpected"; source: Endpoint; reason: "unknown" | "wrong-source" }
  /** A ping was not answered, or not relayed. */
  | {
      kind: "answer-withheld";
      source: Endpoint;
      reason: "rate-limited" | "relay-limit" | "name-required" | "one-per-datagram";
    }
  | {
      kind: "inbound-queue-full";
      source: Endpoint;
      messageKind: "alive" | "suspect" | "dead" | "user";
    }
  | {
      kind: "claim-refused";
      name: string;
      source: Endpoint | undefined;
      reason: ClaimRefusal;
      message: string;
    }
  | {
      kind: "name-conflict";
      name: string;
      existing: Endpoint;
      other: Endpoint;
      /** The state of the existing member. */
      state: MemberState;
    }
  /** A dead or left member's name now belongs to another address. */
  | { kind: "address-changed"; name: string; previous: Endpoint; current: Endpoint }
  /** The delegate returned a broadcast that does not fit in the packet. */
  | { kind: "broadcast-too-large"; bytes: number; limitBytes: number }
  /** The queue exceeded `broadcastQueueLimit`, and some updates were dropped. */
  | { kind: "broadcast-queue-full"; droppedCount: number }
  /** A member that died or left long ago was removed from the table. */
  | { kind: "member-reaped"; name: string }
  /** A reaped member is contacted again. */
  | { kind: "lost-member-tried"; name: string; endpoint: Endpoint }
  /** Too many reports of one kind came in a short time, and some were dropped. */
  | {
      kind: "reports-suppressed";
      of: string;
      count: number;
      /** The log level of the dropped reports, which this report inherits. Default `warn`. */
      level?: ReportLevel;
    }
  /** The operating system refused to send a datagram. */
  | { kind: "datagram-failed"; target: Endpoint; message: string }
  /** A delegate hook threw `error` or returned an invalid value. */
  | { kind: "hook-failed"; hook: string; message: string; error: unknown }
  /** A user message on a stream could not be delivered. */
  | { kind: "user-stream-failed"; endpoint: Endpoint; code: ExchangeFailureCode; message: string }
>;

/** The log levels used by memberlist. */
export type ReportLevel = "debug" | "info" | "warn" | "error";

const LEVELS: Readonly<Record<SwimReport["kind"], ReportLevel>> = {
  "probe-failed": "info",
  "probe-send-failed": "error",
  "ping-timed-out": "debug",
  "udp-unreachable": "warn",
  "suspicion-timed-out": "info",
  refuting: "warn",
  "incarnation-exhausted": "error",
  "health-changed": "debug",
  "nacks-missing": "debug",
  "push-pull-started": "debug",
  "push-pull-failed": "error",
  "push-pull-merged": "debug",
  "version-mismatch": "error",
  "members-refused": "warn",
  "merge-vetoed": "error",
  "stream-accepted": "debug",
  "stream-rejected": "error",
  "packet-rejected": "error",
  "ping-misaddressed": "warn",
  "answer-unexpected": "debug",
  "answer-withheld": "warn",
  "inbound-queue-full": "warn",
  "claim-refused": "warn",
  "name-conflict": "error",
  "address-changed": "info",
  "broadcast-too-large": "error",
  "broadcast-queue-full": "warn",
  "member-reaped": "debug",
  "lost-member-tried": "debug",
  "reports-suppressed": "warn",
  "datagram-failed": "warn",
  "hook-failed": "error",
  "user-stream-failed": "error",
};

/** The packet was damaged on the network. The sender is not at fault. */
const DAMAGE_CODES: ReadonlySet<string> = new Set(["checksum-mismatch", "parts-missing"]);

/** The log level of a report. */
export function swimReportLevel(report: SwimReport): ReportLevel {
  if (report.kind === "reports-suppressed" && report.level !== undefined) return report.level;
  if (report.kind === "push-pull-failed" && report.isJoin) return "debug";
  if (report.kind === "packet-rejected" && DAMAGE_CODES.has(report.code)) return "warn";
  return LEVELS[report.kind];
}
