/** Converts timeline entries to text, for display, the clipboard and screen readers. */
import type { KeyActivity, MemberActivityKind } from "../source/cluster-source.ts";
import { countText } from "./format-time.ts";
import type { TimelineEntry } from "./timeline.ts";

const VERBS: Readonly<Record<MemberActivityKind, string>> = {
  "member-join": "joined",
  "member-leave": "left",
  "member-failed": "failed",
  "member-update": "changed tags or address",
  "member-reap": "removed from the list",
  "member-suspected": "not responding",
  "suspicion-refuted": "responding again",
  "member-partition": "failed together: possible network partition",
  "member-partition-healed": "recovered together",
  "instances-changed": "changed instances",
};

const KEY_STEPS: Readonly<Record<KeyActivity["step"], string>> = {
  install: "installed",
  use: "made primary",
  remove: "removed",
  refused: "not changed, see the log",
};

/**
 * The text of a timeline entry in two parts: a subject, such as a member's name, and what happened
 * to the subject.
 */
interface EntryText {
  readonly subject: string;
  readonly verb: string;
}

export function entryText(entry: TimelineEntry): EntryText {
  if (entry.kind === "gap") {
    if (entry.count === 0) return { subject: "Some events", verb: "may be missing here" };
    return { subject: countText(entry.count, "event"), verb: "missed" };
  }
  if (entry.kind === "key") {
    const isRotation = entry.steps.join() === "install,use,remove";
    const steps = entry.steps.map((step) => KEY_STEPS[step]).join("; ");
    return { subject: "Encryption key", verb: isRotation ? "rotated" : steps };
  }
  if (!("names" in entry)) {
    const times = entry.count > 1 ? ` (${entry.count} times)` : "";
    return {
      subject: entry.name,
      verb: `${entry.kind === "user" ? "event" : "query"}${times}`,
    };
  }
  const [only] = entry.names;
  const subject =
    entry.names.length === 1 && only !== undefined ? only : countText(entry.names.length, "member");
  if (entry.detail === undefined) return { subject, verb: VERBS[entry.kind] };
  if (entry.kind === "instances-changed") return { subject, verb: entry.detail };
  return { subject, verb: `${entry.names.length === 1 ? "reports" : "report"} ${entry.detail}` };
}
