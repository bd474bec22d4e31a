/** Tells the operator that a cloned machine has restored the original's run-time state. */
import { isDrainTag } from "@x/services/internal";
import type { StateFiles } from "./state-files.ts";

/**
 * Returns a warning if the state files hold state that was saved under another name. The agent
 * keeps that state, because a renamed machine needs it and looks the same as a clone.
 *
 * @param formerName - the name that the agent had before this startup, if it was different.
 */
export function inheritedStateWarning(
  formerName: string | undefined,
  { saved, keptTags = {} }: Pick<StateFiles, "saved" | "keptTags">,
): string | undefined {
  const kinds = [
    ...(saved.drains.length > 0 || Object.keys(keptTags).some(isDrainTag) ? ["drains"] : []),
    ...(saved.registered.length > 0 ? ["registered instances"] : []),
    ...(saved.checks.length > 0 ? ["registered checks"] : []),
    ...(saved.reports.length > 0 ? ["heartbeats"] : []),
  ];
  if (formerName === undefined || kinds.length === 0) return undefined;
  const advice =
    "If this machine is a clone, stop the agent and delete its state files, and delete them from the image too";
  return `The agent restores state that ${formerName} saved: ${kinds.join(", ")}. ${advice}`;
}
