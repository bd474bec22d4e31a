/**
 * Says what a change of tags means. Its event has only the new tags.
 *
 * While the page is open, `instance-changes.ts` tells of services. For the time before, their tags are
 * all that is left.
 */
import { instancesOf, shownState } from "@x/serf/services";
import { isDrainTag, readDocumentTag } from "@x/services/internal";
import type { MemberHappening, SourceMember } from "../source/cluster-source.ts";
import { isServiceTag } from "./services.ts";

type Tags = SourceMember["tags"];

export class TagChanges {
  /** The tags of each member at its last event. */
  readonly #told = new Map<string, Tags>();
  /** Its tags in the first list. Later lists may already show what the next event will tell. */
  readonly #listed = new Map<string, Tags>();

  listed({ name, tags }: SourceMember): void {
    if (!this.#listed.has(name)) this.#listed.set(name, tags);
  }

  forget(name: string): void {
    this.#told.delete(name);
    this.#listed.delete(name);
  }

  /**
   * Must be called for every event about members, the oldest first.
   *
   * @param isPast - whether the event is older than the first list.
   * @returns an update as one event for each meaning; other events unchanged.
   */
  explain(happening: MemberHappening, isPast: boolean): readonly MemberHappening[] {
    const { atMs, kind, members = [] } = happening;
    const byDetail = new Map<string | undefined, string[]>();
    for (const { name, tags } of members) {
      const before = this.#told.get(name) ?? (isPast ? undefined : this.#listed.get(name));
      this.#told.set(name, tags);
      if (kind !== "member-update") continue;
      const detail = before && updateText(before, tags, isPast);
      if (detail === "") continue;
      const names = byDetail.get(detail) ?? [];
      names.push(name);
      byDetail.set(detail, names);
    }
    if (kind !== "member-update" || members.length === 0) return [happening];
    return Array.from(byDetail, ([detail, names]) => ({ kind, atMs, names, detail }));
  }
}

/** Whether the detail of an update says that a service has become critical. */
export function mentionsCritical(detail: string | undefined): boolean {
  return detail?.includes(" is critical") === true;
}

/** @returns an empty text if there is nothing to tell, and `undefined` if no tag has changed. */
function updateText(before: Tags, after: Tags, isPast: boolean): string | undefined {
  const all = { ...before, ...after };
  const changed = Object.entries(all).filter(([key]) => before[key] !== after[key]);
  if (changed.length === 0) return undefined;
  const hasServices = Object.entries(all).some(([key, value]) => isServiceTag(key, value));
  // Without the values, so that one change of many members stays one entry.
  const keys = changed
    .filter(([key, value]) => !isServiceTag(key, value) && !(hasServices && isDrainTag(key)))
    .map(([key]) => key);
  const tagText = `a change of the tag${keys.length === 1 ? "" : "s"} ${keys.join(", ")}`;
  const serviceText = serviceChange(before, after);
  // The gateway's list does not show the checks of a drained member.
  const isNews = isPast || serviceText.includes(" and draining");
  return (isNews && serviceText) || (keys.length === 0 ? "" : tagText);
}

/** Such as "web is critical"; empty if no service has changed. */
function serviceChange(before: Tags, after: Tags): string {
  const [old, now] = [statesOf(before), statesOf(after)];
  const services = [...new Set([...now.keys(), ...old.keys()])];
  const changes = services
    .filter((service) => old.get(service) !== now.get(service))
    .map((service) => `${service} is ${now.get(service) ?? "gone"}`);
  return changes.join(", ") || documentChange(before, after, services);
}

/** Port tags show one instance of each name. Of the others, an event tells the states only. */
function documentChange(before: Tags, after: Tags, services: readonly string[]): string {
  const [old, now] = [readDocumentTag(before), readDocumentTag(after)];
  // The instance may also belong to a service that has no port tag.
  const hint =
    services.length === 0 || services.length > 3 ? "" : ` (services: ${services.join(", ")})`;
  // The letters of two documents cannot be compared.
  if (old?.hash !== now?.hash) return `added or removed instances${hint}`;
  const states = new Set(now?.states.filter((state, index) => state !== old?.states[index]));
  const changes = [...states].map((state) => `an instance is ${state ?? "gone"}`);
  return changes.length === 0 ? "" : changes.join(", ") + hint;
}

function statesOf(tags: Tags): ReadonlyMap<string, string> {
  const instances = instancesOf({ name: "", status: "alive", tags });
  return new Map(
    instances.map((instance) => {
      const { check, service, state, withheld = check } = instance;
      const isBoth = state !== check && check !== "passing";
      return [service, isBoth ? `${withheld} and ${state}` : shownState(instance)];
    }),
  );
}
