/** The default of `onReport`: tells a program that another member has its name. Nothing else would show it. */
import type { SwimReport } from "@x/swim";
import type { SerfReport } from "../serf-report.ts";

/** Warns once if both members stay up, and when this one shuts down. The winner of a vote hears nothing. */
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

/** There is no vote, or nobody but this member has voted. */
function isUndecided(report: SerfReport | SwimReport): boolean {
  if (report.kind === "name-conflict-voted") return report.hasWon && report.voteCount <= 1;
  return "isPutToVote" in report && report.isOwn && !report.isPutToVote;
}
