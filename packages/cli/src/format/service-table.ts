/** How `serf services` and `serf top` show services and their instances. */
import { harmless } from "@x/agent/formats/internal";
import {
  currentInstanceCount,
  describeDoubt,
  type InstanceJson,
  lastResortText,
  shownState,
} from "@x/services/internal";
import type { CatalogueService, Service } from "@x/agent/services";

/** Usable and all instances: `2/3`. */
export function usableText({ usableCount, instances }: Service): string {
  return `${usableCount}/${currentInstanceCount(instances)}`;
}

/** What a service's last resort is; nothing if it has none. */
export function lastResortNote({
  lastResort,
}: Pick<CatalogueService, "lastResort">): readonly string[] {
  return lastResort === undefined ? [] : [`last resort: ${lastResortText(lastResort)}`];
}

/** Member, address and state, and then what is known of a drain, a hold and a check. */
export function instanceCells(instance: InstanceJson): readonly string[] {
  const { name, address, state, reason = "", output, drain = {}, held_until: heldUntil } = instance;
  const isUnanswered = output === undefined && (state === "warning" || state === "critical");
  const notes = [
    instance.serving && state !== "passing" && state !== "warning" ? "gets traffic" : "",
    instance.doubt === undefined || instance.serving ? "" : `excluded: ${describeDoubt(instance)}`,
    reason,
    [
      drain.since && `since ${drain.since}`,
      drain.until && `until ${drain.until}`,
      drain.account && `by ${drain.account}`,
    ]
      .filter(Boolean)
      .join(" "),
    heldUntil === undefined || output?.startsWith("held until") ? "" : `held until ${heldUntil}`,
    output ?? (isUnanswered ? "(no details from its member)" : ""),
  ];
  const note = notes.filter((each) => each !== "").join("; ");
  return [name, address, shownState(instance), ...(note === "" ? [] : [note])].map(lineText);
}

/** Text from another member, as a part of one line. */
export function lineText(text: string): string {
  return harmless(text.replaceAll(/[\r\n\t]+/g, " "));
}
