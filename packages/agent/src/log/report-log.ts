/**
 * Writes the reports of the protocol cores to the log. Reports that other members can cause are
 * limited, so that they do not fill the disk.
 *
 * Source: wire specification §13 (logs are rate-limited).
 */
import { type SerfReport, serfReportLevel } from "@x/serf";
import { type ReportLevel, type SwimReport, swimReportLevel } from "@x/swim";
import type { LogLevel } from "./log-level.ts";
import { LineLimit } from "./line-limit.ts";
import { type LogComponent, oneLine, shortened } from "./log-line.ts";
import { isSwimReport, serfReportText, swimReportText } from "./report-text.ts";

/**
 * How many lines of one such kind may appear within the period. Further ones are counted, and the
 * number is logged once.
 */
export const PROVOKED_LINE_LIMIT = 20;
/** The period of that limit, in milliseconds. */
export const PROVOKED_WINDOW_MS = 10_000;

/** The longest line, in characters. Names in it may be as long as a packet. */
export const REPORT_TEXT_LIMIT = 1_024;

const LEVELS: Readonly<Record<ReportLevel, LogLevel>> = {
  debug: "DEBUG",
  info: "INFO",
  warn: "WARN",
  error: "ERR",
};

/** Kinds of reports that others on the network can cause without limit. */
const PROVOKED_KINDS: ReadonlySet<string> = new Set([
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
  "datagram-failed",
  "answer-failed",
  "queue-pruned",
]);

/**
 * Each name in conflict has its own limit for lines, so that one conflict does not hide another.
 * Beyond this number of limits, further names share one.
 */
const SEPARATE_NAME_LIMIT = 64;

/** Writes reports as log lines, with a separate limit for each of these kinds. */
export class ReportLog {
  readonly #write: (level: LogLevel, component: LogComponent, text: string) => void;
  readonly #limits = new LineLimit(PROVOKED_LINE_LIMIT, PROVOKED_WINDOW_MS);

  constructor(write: (level: LogLevel, component: LogComponent, text: string) => void) {
    this.#write = write;
  }

  /** @param nowMs - monotonic milliseconds. */
  handle(report: SerfReport | SwimReport, nowMs: number): void {
    if (this.#limits.hides(report.kind, nowMs)) return;
    const isSwim = isSwimReport(report);
    // The agent logs its own stop, with the reason.
    if (report.kind === "shut-down") return;
    const level = LEVELS[isSwim ? swimReportLevel(report) : serfReportLevel(report)];
    const component = isSwim ? "memberlist" : "serf";
    const isLimited = PROVOKED_KINDS.has(report.kind);
    const name = report.kind === "name-conflict" ? report.name : "";
    if (isLimited && !this.#mayShow(report.kind, level, component, nowMs, name)) return;
    const text = isSwim ? swimReportText(report) : serfReportText(report);
    this.#write(level, component, shortened(oneLine(text), REPORT_TEXT_LIMIT));
  }

  #mayShow(
    kind: string,
    level: LogLevel,
    component: LogComponent,
    nowMs: number,
    name: string,
  ): boolean {
    const key = kind === "name-conflict" ? this.#conflictKey(component, name) : kind;
    return this.#limits.allows(key, nowMs, (count) => {
      this.#write(level, component, `${count} more lines of this kind: ${kind}`);
    });
  }

  /** Both layers report name conflicts, each with its own text. */
  #conflictKey(component: LogComponent, name: string): string {
    const own = `${component} ${name}`;
    return this.#limits.has(own) || this.#limits.kindCount < SEPARATE_NAME_LIMIT ? own : component;
  }
}
