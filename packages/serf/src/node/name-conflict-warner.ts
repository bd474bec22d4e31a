/** The default `onReport` handler. It warns of name conflicts, which would otherwise be silent. */
import type { SwimReport } from "@x/swim";
import type { SerfReport } from "../serf-report.ts";

/**
 * Warns if this member shuts down after losing the vote, and warns once if the conflict stays
 * unresolved. The winner of a vote emits no warning.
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

/** Whether the conflict stays unresolved, because voting is disabled or no peer voted. */
function isUndecided(report: SerfReport | SwimReport): boolean {
  if (report.kind === "name-conflict-voted") return report.hasWon && report.voteCount <= 1;
  return "isPutToVote" in report && report.isOwn && !report.isPutToVote;
}
