/**
 * Diffs tags to describe member-update events, which carry only the new tags.
 *
 * Live service changes come from `instance-changes.ts`. Service changes from before the page was
 * opened can only be reconstructed from tags.
 */
import { instancesOf, shownState } from "@x/serf/services";
import { isDrainTag, readDocumentTag } from "@x/services/internal";
import type { MemberActivity, SourceMember } from "../source/cluster-source.ts";
import { isServiceTag } from "./services.ts";

type Tags = SourceMember["tags"];

export class TagChanges {
  /** The tags of each member at its last event. */
  readonly #lastEventTags = new Map<string, Tags>();
  /**
   * Each member's tags when first listed. Later lists are ignored, as they can be ahead of events.
   */
  readonly #listed = new Map<string, Tags>();

  listed({ name, tags }: SourceMember): void {
    if (!this.#listed.has(name)) this.#listed.set(name, tags);
  }

  forget(name: string): void {
    this.#lastEventTags.delete(name);
    this.#listed.delete(name);
  }

  /**
   * Splits a member-update into one event per distinct change, and returns other events as is. Must
   * be called for every member event, oldest first.
   *
   * @param isPast - whether the event is older than the first member list.
   */
  explain(happening: MemberActivity, isPast: boolean): readonly MemberActivity[] {
    const { atMs, kind, members = [] } = happening;
    const byDetail = new Map<string | undefined, string[]>();
    for (const { name, tags } of members) {
      const before = this.#lastEventTags.get(name) ?? (isPast ? undefined : this.#listed.get(name));
      this.#lastEventTags.set(name, tags);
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

/** Describes a tag change. Returns "" to hide the change, or `undefined` if the tags are equal. */
function updateText(before: Tags, after: Tags, isPast: boolean): string | undefined {
  const all = { ...before, ...after };
  const changed = Object.entries(all).filter(([key]) => before[key] !== after[key]);
  if (changed.length === 0) return undefined;
  const hasServices = Object.entries(all).some(([key, value]) => isServiceTag(key, value));
  // Omit the values, so that changing the same tag on many members yields one timeline entry.
  const keys = changed
    .filter(([key, value]) => !isServiceTag(key, value) && !(hasServices && isDrainTag(key)))
    .map(([key]) => key);
  const tagText = `a change of the tag${keys.length === 1 ? "" : "s"} ${keys.join(", ")}`;
  const serviceText = serviceChange(before, after);
  // Also report live check changes during a drain, because the service list does not show them.
  const shouldReport = isPast || serviceText.includes(" and draining");
  return (shouldReport && serviceText) || (keys.length === 0 ? "" : tagText);
}

/** Describes service changes, such as "web is critical". Returns "" if there are none. */
function serviceChange(before: Tags, after: Tags): string {
  const [old, now] = [statesOf(before), statesOf(after)];
  const services = [...new Set([...now.keys(), ...old.keys()])];
  const changes = services
    .filter((service) => old.get(service) !== now.get(service))
    .map((service) => `${service} is ${now.get(service) ?? "gone"}`);
  return changes.join(", ") || documentChange(before, after, services);
}

/** Describes changes to instances without a port tag, for which tags reveal only the state. */
function documentChange(before: Tags, after: Tags, services: readonly string[]): string {
  const [old, now] = [readDocumentTag(before), readDocumentTag(after)];
  // The names are only a hint, since the instance's service may have no port tag.
  const hint =
    services.length === 0 || services.length > 3 ? "" : ` (services: ${services.join(", ")})`;
  // States are encoded by position, so they are comparable only within the same document.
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
