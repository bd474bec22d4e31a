/**
 * The default `onReport` handler. It emits a process warning if another member has this member's
 * name, which the application would otherwise not notice.
 */
import type { SwimReport } from "@x/swim";
import type { SerfReport } from "../serf-report.ts";

/**
 * Returns a report handler that warns about name conflicts, which peers normally settle by a vote.
 * The handler warns if this member loses the vote and shuts down. It also warns, only once, if this
 * member keeps running but the conflict may be unresolved.
 */
export function nameConflictWarner(name: string): (report: SerfReport | SwimReport) => void {
  let hasWarned = false;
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
    }
  };
}

/**
 * Whether the report shows that a conflict over this member's name may be unresolved. This is the
 * case if voting is disabled, or if this member won a vote in which at most one peer took part.
 */
function isUndecided(report: SerfReport | SwimReport): boolean {
  if (report.kind === "name-conflict-voted") return report.hasWon && report.voteCount <= 1;
  return "isPutToVote" in report && report.isOwn && !report.isPutToVote;
}
