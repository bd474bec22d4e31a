/** Says what a change of tags means, above all for services. Its event has only the new tags. */
import { instancesOf, readDocumentTag, shownState } from "@x/serf/services";
import type { MemberHappening, SourceMember } from "../source/cluster-source.ts";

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
      const detail = before && (serviceChange(before, tags) ?? changedTags(before, tags));
      const names = byDetail.get(detail) ?? [];
      names.push(name);
      byDetail.set(detail, names);
    }
    if (byDetail.size === 0) return [happening];
    return Array.from(byDetail, ([detail, names]) => ({ kind, atMs, names, detail }));
  }
}

/** Whether the detail of an update says that a service has become critical. */
export function tellsOfCritical(detail: string | undefined): boolean {
  return detail?.includes(" is critical") === true;
}

/** Without the values, so that one change of many members stays one entry. */
function changedTags(before: Tags, after: Tags): string | undefined {
  const keys = Object.keys({ ...before, ...after }).filter((key) => before[key] !== after[key]);
  if (keys.length === 0) return undefined;
  return `a change of the tag${keys.length === 1 ? "" : "s"} ${keys.join(", ")}`;
}

/** Such as "web is critical"; `undefined` if no service has changed its state. */
function serviceChange(before: Tags, after: Tags): string | undefined {
  const [old, now] = [statesOf(before), statesOf(after)];
  const changes = [...new Set([...now.keys(), ...old.keys()])]
    .filter((service) => old.get(service) !== now.get(service))
    .map((service) => `${service} is ${now.get(service) ?? "gone"}`);
  return changes.length === 0 ? documentChange(before, after) : changes.join(", ");
}

/** Port tags show one instance of each name. Of the others, an event tells the states only. */
function documentChange(before: Tags, after: Tags): string | undefined {
  const [old, now] = [readDocumentTag(before), readDocumentTag(after)];
  if (old?.hash !== now?.hash) return "a change of its instances";
  const states = new Set(now?.states.filter((state, index) => state !== old?.states[index]));
  return [...states].map((state) => `an instance is ${state ?? "gone"}`).join(", ") || undefined;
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
