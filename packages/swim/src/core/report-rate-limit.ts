/**
 * Limits how many reports the network can cause.
 *
 * Otherwise a flood of bad packets would lead to a flood of log lines that fills the disk.
 *
 * Source: wire specification §13.14.
 */
import type { ReportLevel, SwimReport } from "../swim-report.ts";
import { TokenBucket } from "./token-bucket.ts";

/** The most reports of one kind per second. */
const REPORTS_PER_SECOND = 100;

/** The kinds of reports that any sender can cause as often as it likes. */
export const rateLimitedReportKinds: ReadonlySet<SwimReport["kind"]> = new Set([
  "packet-rejected",
  "stream-accepted",
  "stream-rejected",
  "ping-misaddressed",
  "answer-unexpected",
  "answer-withheld",
  "inbound-queue-full",
  "claim-refused",
  "name-conflict",
  "address-changed",
  "version-mismatch",
  "members-refused",
  "merge-vetoed",
  "push-pull-merged",
  "refuting",
  "health-changed",
  "datagram-failed",
  "broadcast-queue-full",
  "hook-failed",
]);

interface KindLimit {
  readonly tokens: TokenBucket;
  suppressedCount: number;
  /** The level of the first report that was dropped. */
  level: ReportLevel | undefined;
}

/** Reported after a flood: how many reports of one kind were dropped. */
type SuppressedReport = Extract<SwimReport, { kind: "reports-suppressed" }>;

/**
 * Passes the first reports of a flood and counts the others. Works for reports of any layer.
 *
 * @internal
 */
export class ReportLimit<Report extends { readonly kind: string }> {
  readonly #limitedKinds: ReadonlySet<Report["kind"]>;
  readonly #levelOf: ((report: Report) => ReportLevel) | undefined;
  readonly #limits = new Map<Report["kind"], KindLimit>();

  /**
   * @param provoked - the kinds that are limited, each separately. All other kinds pass.
   * @param levelOf - the log level of a report. The report about dropped ones gets the same level.
   */
  constructor(provoked: ReadonlySet<Report["kind"]>, levelOf?: (report: Report) => ReportLevel) {
    this.#limitedKinds = provoked;
    this.#levelOf = levelOf;
  }

  /** @returns nothing during a flood. After it, first how many reports were dropped. */
  pass(report: Report, nowMs: number): readonly (Report | SuppressedReport)[] {
    const kind: Report["kind"] = report.kind;
    if (!this.#limitedKinds.has(kind)) return [report];
    let limit = this.#limits.get(kind);
    if (limit === undefined) {
      limit = {
        tokens: new TokenBucket(REPORTS_PER_SECOND),
        suppressedCount: 0,
        level: undefined,
      };
      this.#limits.set(kind, limit);
    }
    if (!limit.tokens.take(nowMs)) {
      if (limit.suppressedCount === 0) limit.level = this.#levelOf?.(report);
      limit.suppressedCount += 1;
      return [];
    }
    const count = limit.suppressedCount;
    if (count === 0) return [report];
    limit.suppressedCount = 0;
    const { level } = limit;
    const suppressed = { kind: "reports-suppressed", of: kind, count, ...(level && { level }) };
    return [suppressed as SuppressedReport, report];
  }
}
