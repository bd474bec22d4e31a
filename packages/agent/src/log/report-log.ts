/**
 * Writes the reports of the protocol cores to the log. Every kind has a limit, so that others
 * cannot fill the disk.
 *
 * Source: wire specification §13 (logs are rate-limited).
 */
import { type SerfReport, serfReportLevel, serfReportText } from "@x/serf";
import { isSwimReport, misleadingAddressText } from "@x/serf/internal";
import type { SnapshotRecoveryReport, SnapshotReport } from "@x/serf/node";
import { snapshotReportLevel } from "@x/serf/node/internal";
import type { ReportLevel, SwimReport } from "@x/swim";
import type { TransportReport } from "@x/swim/node";
import { transportReportText } from "@x/swim/internal";
import type { LogLevel } from "./log-level.ts";
import { LINE_LIMIT, LineLimit } from "./line-limit.ts";
import { type LogComponent, oneLine, shortened } from "./log-line.ts";

/**
 * How many lines of one such kind may appear within the period. Further ones are counted, and the
 * number is logged once.
 */
export const PEER_TRIGGERED_LINE_LIMIT = 20;
/** The period of that limit, in milliseconds. */
export const PEER_TRIGGERED_WINDOW_MS = 10_000;

/** The limit for joins, for leaves, for failures and for reaps: a whole cluster may have each. */
export const MEMBER_LINE_LIMIT = 2_000;
/** The limit for changes of tags, which one member can repeat at any rate. */
export const UPDATE_LINE_LIMIT = 100;

/** The longest line, in characters. Names in it may be as long as a packet. */
export const REPORT_TEXT_LIMIT = 1_024;

const LEVELS: Readonly<Record<ReportLevel, LogLevel>> = {
  debug: "DEBUG",
  info: "INFO",
  warn: "WARN",
  error: "ERR",
};

/** Kinds of reports that others on the network can cause without limit. */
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
]);

/**
 * Each name in conflict has its own limit for lines, so that one conflict does not hide another.
 * Beyond this number of limits, further names share one.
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

  /** @param nowMs - monotonic milliseconds. */
  handle(report: SerfReport | SwimReport, nowMs: number): void {
    if (this.#limits.hides(report.kind, nowMs)) return;
    for (const each of [this.#memberLimits, this.#updateLimit, this.#otherLimits]) {
      each.reportHidden(nowMs);
    }
    // The agent logs its own stop, with the reason.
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

  /** For what the sockets report: refused streams and errors. */
  handleTransport(report: TransportReport, nowMs: number): void {
    const reportHidden = this.#suppressedLine("WARN", "memberlist", report.kind);
    if (!this.#limits.allows(report.kind, nowMs, reportHidden)) return;
    this.#write("WARN", "memberlist", transportReportText(report));
  }

  handleSnapshot(report: SnapshotReport | SnapshotRecoveryReport): void {
    this.#write(LEVELS[snapshotReportLevel(report)], "serf", report.message);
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

  /** Both layers report name conflicts, each with its own text. */
  #conflictKey(component: LogComponent, name: string): string {
    const own = `${component} ${name}`;
    return this.#limits.has(own) || this.#limits.kindCount < SEPARATE_NAME_LIMIT ? own : component;
  }
}
