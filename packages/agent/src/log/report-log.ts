/**
 * Logs the reports (structured diagnostics) of the Serf and SWIM layers. Each kind of report is
 * rate-limited, so that remote peers cannot fill the disk.
 *
 * Source: wire specification §13 (logs are rate-limited).
 */
import { type SerfReport, serfReportLevel, serfReportText } from "@x/serf";
import { isSwimReport, misleadingAddressText, snapshotReportLevel } from "@x/serf/node/internal";
import type { SnapshotRecoveryReport, SnapshotReport } from "@x/serf/node";
import type { ReportLevel, SwimReport } from "@x/swim";
import type { TransportReport } from "@x/swim/node";
import { transportReportText } from "@x/swim/node/internal";
import type { LogLevel } from "./log-level.ts";
import { LINE_LIMIT, LineLimit } from "./line-limit.ts";
import { type LogComponent, oneLine, shortened } from "./log-line.ts";

/**
 * The number of log lines allowed per rate limit window for each kind of report in
 * `PEER_TRIGGERED_KINDS`.
 */
export const PEER_TRIGGERED_LINE_LIMIT = 20;
/** The length of the rate limit window. */
export const PEER_TRIGGERED_WINDOW_MS = 10_000;

/**
 * The number of log lines allowed per rate limit window for each kind of membership change: join,
 * leave, failure and reap. The limit is high because such a change can affect every member of the
 * cluster at once.
 */
const MEMBER_LINE_LIMIT = 2_000;
/**
 * The number of lines allowed per window for tag updates. It is lower than `MEMBER_LINE_LIMIT`
 * because a single member can send updates at any rate.
 */
export const UPDATE_LINE_LIMIT = 100;

/**
 * A report's log line is truncated to this many characters. The line may quote a name that a peer
 * has sent, and such a name can fill a whole packet.
 */
const REPORT_TEXT_LIMIT = 1_024;

const LEVELS: Readonly<Record<ReportLevel, LogLevel>> = {
  debug: "DEBUG",
  info: "INFO",
  warn: "WARN",
  error: "ERR",
};

/** The kinds of report that a remote peer can trigger at will. */
const PEER_TRIGGERED_KINDS: ReadonlySet<string> = new Set([
  "stream-accepted",
  "stream-rejected",
  "packet-rejected",
  "ping-misaddressed",
  "answer-unexpected",
  "answer-withheld",
  "inbound-queue-full",
  "claim-refused",
  "name-conflict",
  "version-mismatch",
  "message-received",
  "message-rejected",
  "remote-state-rejected",
  "intent-buffer-full",
  "response-dropped",
  "relay-refused",
  "internal-query-unknown",
  "coordinate-rejected",
  "refuting",
  "leave-refuted",
  "stranger-left",
  "datagram-failed",
  "answer-failed",
  "queue-pruned",
  "message-outdated",
  "clock-jumped",
  "event-numbers-jumped",
  "state-events-dropped",
  "query-filter-unreadable",
  "members-refused",
  "merge-vetoed",
  "clusters-merged",
  "address-misleads",
  "reports-suppressed",
]);

/**
 * Caps the number of rate limit counters that name conflicts can create. Each conflicting name gets
 * its own counter, so that one conflict cannot suppress the lines of another. Once this many
 * counters exist, further names share one counter.
 */
const SEPARATE_NAME_LIMIT = 64;

/** Writes reports as log lines, with a separate limit for each kind. */
export class ReportLog {
  readonly #write: (level: LogLevel, component: LogComponent, text: string) => void;
  readonly #limits = new LineLimit(PEER_TRIGGERED_LINE_LIMIT, PEER_TRIGGERED_WINDOW_MS);
  readonly #memberLimits = new LineLimit(MEMBER_LINE_LIMIT, PEER_TRIGGERED_WINDOW_MS);
  readonly #updateLimit = new LineLimit(UPDATE_LINE_LIMIT, PEER_TRIGGERED_WINDOW_MS);
  readonly #otherLimits = new LineLimit(LINE_LIMIT, PEER_TRIGGERED_WINDOW_MS);

  constructor(write: (level: LogLevel, component: LogComponent, text: string) => void) {
    this.#write = write;
  }

  /**
   * Logs a report from the Serf or SWIM layer, unless its kind has exceeded its rate limit.
   *
   * @param nowMs - the time on a monotonic clock, in milliseconds.
   */
  handle(report: SerfReport | SwimReport, nowMs: number): void {
    if (this.#limits.hides(report.kind, nowMs)) return;
    for (const each of [this.#memberLimits, this.#updateLimit, this.#otherLimits]) {
      each.reportHidden(nowMs);
    }
    // Skip this report, because the agent logs its shutdown elsewhere and includes the reason.
    if (report.kind === "shut-down") return;
    const level = LEVELS[serfReportLevel(report)];
    const component = isSwimReport(report) ? "memberlist" : "serf";
    const [limit, kind] = this.#limitOf(report);
    const key = report.kind === "name-conflict" ? this.#conflictKey(component, report.name) : kind;
    const reportHidden = this.#suppressedLine(level, component, kind);
    if (!limit.allows(key, nowMs, reportHidden)) return;
    const text =
      report.kind === "address-misleads"
        ? misleadingAddressText(report, "-advertise or -iface", "agent")
        : serfReportText(report);
    this.#write(level, component, shortened(oneLine(text), REPORT_TEXT_LIMIT));
  }

  /** Logs a transport report, such as a rejected stream or a socket error. */
  handleTransport(report: TransportReport, nowMs: number): void {
    const reportHidden = this.#suppressedLine("WARN", "memberlist", report.kind);
    if (!this.#limits.allows(report.kind, nowMs, reportHidden)) return;
    this.#write("WARN", "memberlist", transportReportText(report));
  }

  /** Logs a snapshot report. On a full disk, every event can cause a failed append and a rewrite. */
  handleSnapshot(report: SnapshotReport | SnapshotRecoveryReport, nowMs: number): void {
    const level = LEVELS[snapshotReportLevel(report)];
    const kind = `snapshot-${report.kind}`;
    if (!this.#limits.allows(kind, nowMs, this.#suppressedLine(level, "serf", kind))) return;
    this.#write(level, "serf", report.message);
  }

  #limitOf(report: SerfReport | SwimReport): readonly [limit: LineLimit, kind: string] {
    if (report.kind !== "member-changed") {
      return [
        PEER_TRIGGERED_KINDS.has(report.kind) ? this.#limits : this.#otherLimits,
        report.kind,
      ];
    }
    const limit = report.change === "update" ? this.#updateLimit : this.#memberLimits;
    return [limit, `member-${report.change}`];
  }

  #suppressedLine(level: LogLevel, component: LogComponent, kind: string): (count: number) => void {
    return (count) =>
      this.#write(level, component, `Suppressed ${count} more lines of this kind: ${kind}`);
  }

  /**
   * Returns the rate limit key for a conflict over a member name. Each conflict is logged twice, by
   * the `memberlist` and `serf` components. The key includes the component, so that each has its
   * own limit.
   */
  #conflictKey(component: LogComponent, name: string): string {
    const own = `${component} ${name}`;
    return this.#limits.has(own) || this.#limits.kindCount < SEPARATE_NAME_LIMIT ? own : component;
  }
}
