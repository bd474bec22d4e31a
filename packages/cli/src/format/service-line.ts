/** How `serf services` and `serf top` show services and their instances. */
import { harmless } from "@x/agent/flags";
import type { InstanceJson, Service } from "@x/agent/services";

/** Usable and all instances: `2/3`. */
export function usableText({ usableCount, instances }: Service): string {
  return `${usableCount}/${instances.length}`;
}

/** Member, address and state, and then the reason of a drain and the output of a check. */
export function instanceCells(instance: InstanceJson): readonly string[] {
  const { name, address, state, reason = "", output } = instance;
  const isUnanswered = output === undefined && (state === "warning" || state === "critical");
  const notes = [reason, output ?? (isUnanswered ? "(no answer from its check)" : "")];
  const note = notes.filter((each) => each !== "").join("; ");
  return [name, address, state, ...(note === "" ? [] : [note])].map(lineText);
}

/** Text from another member, as a part of one line. */
export function lineText(text: string): string {
  return harmless(text.replaceAll(/[\r\n\t]+/g, " "));
}
