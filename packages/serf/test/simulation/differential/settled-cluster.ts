/**
 * Checks that a settled cluster delivers nothing when it is restarted, upgraded or partitioned. The
 * oracle knows none of the delivery rules.
 */
import type { Build } from "../../support/build.ts";
import { type History, stepsText } from "./operator-history.ts";
import { HistoryRun } from "./run-history.ts";

/**
 * Throws an error if a member that runs this build delivers an event after the `settle` step. The
 * first delivery of a best-effort event is exempt, because nothing repairs its loss before then. So
 * is the run that `replayAfterOldLeave` finds.
 *
 * @param release - the code of the history's release.
 */
export function assertStaysSilent(history: History, seed: number, release?: Build): void {
  const { standardMember, steps } = history;
  const { cluster, expectations } = new HistoryRun(history, seed, { release });
  const isSentBestEffort = (version: string): boolean => {
    const step = steps[Number(version)];
    return step?.kind === "deploy" && step.name === standardMember;
  };
  const faults: string[] = [];
  for (const [name, { earlierCount = 0, owed, settledCount = 0, starts }] of expectations) {
    const replay = replayAfterOldLeave(history, name);
    const versions = cluster.deliveries(name).map(({ version }) => version);
    for (const [index, version] of versions.entries()) {
      if (index < Math.max(earlierCount, settledCount)) continue;
      if (starts.findLastIndex((start) => start.deliveredCount <= index) === replay) continue;
      const isBestEffort =
        name === standardMember || (isSentBestEffort(version) && owed.has(version));
      if (!isBestEffort || versions.indexOf(version) < index)
        faults.push(`${name} delivers ${version}`);
    }
  }
  if (faults.length === 0) return;
  const summary = `after settling on ${history.release ?? "this build"}: ${faults.join("; ")}`;
  throw new Error(`${summary}\n${stepsText(history)}`);
}

/**
 * After a run with `-rejoin`, 0.2.0 leaves a snapshot in which an earlier leave still counts. If the
 * upgrade drops that flag and asks for a replay, the member starts as a new one, and repeats events.
 *
 * @returns the index of that start among the member's starts, if the history has one.
 */
function replayAfterOldLeave({ release, steps }: History, name: string): number | undefined {
  if (release !== "0.2.0") return undefined;
  let startCount = 0;
  let state: "clean" | "left" | "rejoined" = "clean";
  let isUpgraded = false;
  for (const step of steps) {
    if (!("name" in step) || step.name !== name) continue;
    if (step.kind === "upgrade") isUpgraded = true;
    if (step.kind === "leave") state = "left";
    if (!("flags" in step)) continue;
    const { rejoinAfterLeave = false, replay = false } = step.flags;
    if (isUpgraded)
      return state === "rejoined" && replay && !rejoinAfterLeave ? startCount : undefined;
    state = state !== "clean" && rejoinAfterLeave ? "rejoined" : "clean";
    startCount += 1;
  }
  return undefined;
}
