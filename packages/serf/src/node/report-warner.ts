/**
 * The default `onReport` handler. It emits a process warning if another member has this member's
 * name, or if this member's tags are too large to gossip. Both would otherwise go unnoticed.
 */
import { type SwimReport, swimReportText } from "@x/swim";
import type { SerfReport } from "../serf-report.ts";

/**
 * Returns a report handler that warns once about oversized tags, and when another member has this
 * member's name. Peers normally settle such a conflict by a vote. A conflict causes a warning in two
 * cases:
 *
 * - This member lost the vote and has shut down.
 * - This member keeps running, but the conflict may be unresolved. This warning is emitted only
 *   once.
 */
export function reportWarner(name: string): (report: SerfReport | SwimReport) => void {
  let hasWarned = false;
  let hasWarnedOfSize = false;
  const warn = (consequence: string): void =>
    process.emitWarning(
      `${consequence}, because another member is also named ${JSON.stringify(name)}: give each ` +
        "process a unique name",
      { code: "NAME_CONFLICT" },
    );
  return (report) => {
    if (report.kind === "shut-down" && report.reason === "name-conflict") {
      warn("this member has shut down");
    } else if (!hasWarned && isUndecided(report)) {
      hasWarned = true;
      warn("this member may be missing from its cluster");
    } else if (report.kind === "broadcast-too-large" && "name" in report && report.name === name) {
      if (!hasWarnedOfSize)
        process.emitWarning(swimReportText(report), { code: "UPDATE_TOO_LARGE" });
      hasWarnedOfSize = true;
    }
  };
}

/**
 * Whether the report shows that another member may still be using this member's name. That is
 * possible if voting on name conflicts is disabled. It is also possible if this member won a vote
 * with at most one voter, which proves little.
 */
function isUndecided(report: SerfReport | SwimReport): boolean {
  if (report.kind === "name-conflict-voted") return report.hasWon && report.voteCount <= 1;
  return "isPutToVote" in report && report.isOwn && !report.isPutToVote;
}
