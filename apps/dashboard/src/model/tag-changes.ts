/**
 * Works out what a member-update event changed. The event carries only the member's new tags, so
 * this module diffs them against the previous tags.
 *
 * Tags also encode a member's services. This module describes the service changes that happened
 * before the page was opened, because tags are the only record of them. Later service changes are
 * normally described by `instance-changes.ts`, which diffs service lists.
 */
import { instancesOf, shownState } from "@x/serf/services";
import { isDrainTag, readDocumentTag } from "@x/services/internal";
import type { MemberActivity, SourceMember } from "../source/cluster-source.ts";
import { isServiceTag } from "./services.ts";

type Tags = SourceMember["tags"];

export class TagChanges {
  /** Each member's tags as of its most recent event. */
  readonly #lastEventTags = new Map<string, Tags>();
  /**
   * Each member's tags, from the first member list that included the member. They serve as the
   * previous tags when the member's first live event arrives. A later member list cannot serve this
   * purpose, because it may already contain the change that the event reports.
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
   * Adds a description of what changed to a member-update event. If its members changed in
   * different ways, the event is split into one event per distinct change. Other events are
   * returned unchanged. This must be called for every member event, oldest first, and events that
   * are older than the first member list must precede that list.
   *
   * @param isPast - whether the event is replayed history, which no diff of service lists covers.
   */
  explain(activity: MemberActivity, isPast: boolean): readonly MemberActivity[] {
    const { atMs, kind, members = [] } = activity;
    const byDetail = new Map<string | undefined, string[]>();
    for (const { name, tags } of members) {
      const before = this.#lastEventTags.get(name) ?? this.#listed.get(name);
      this.#lastEventTags.set(name, tags);
      if (kind !== "member-update") continue;
      const detail = before && updateText(before, tags, isPast);
      if (detail === "") continue;
      const names = byDetail.get(detail) ?? [];
      names.push(name);
      byDetail.set(detail, names);
    }
    if (kind !== "member-update" || members.length === 0) return [activity];
    return Array.from(byDetail, ([detail, names]) => ({ kind, atMs, names, detail }));
  }
}

/** Whether the description of a member-update event says that a service has become critical. */
export function mentionsCritical(detail: string | undefined): boolean {
  return detail?.includes(" is critical") === true;
}

/** Whether the description of a member-update event reports the result of a health check. */
export function mentionsHealth(detail: string | undefined): boolean {
  return / is (?:passing|warning|critical|held|standby)\b/.test(detail ?? "");
}

/**
 * Describes a change of tags. Returns `undefined` if the tags are equal, or `""` if the change
 * should be left out of the timeline.
 */
function updateText(before: Tags, after: Tags, isPast: boolean): string | undefined {
  const all = { ...before, ...after };
  const changed = Object.entries(all).filter(([key]) => before[key] !== after[key]);
  if (changed.length === 0) return undefined;
  const hasServices = Object.entries(all).some(([key, value]) => isServiceTag(key, value));
  // Describe the change by tag name only, without the new value. This way, members that set the
  // same tag to different values share one timeline entry.
  const keys = changed
    .filter(([key, value]) => !isServiceTag(key, value) && !(hasServices && isDrainTag(key)))
    .map(([key]) => key);
  const tagText = `a change of the tag${keys.length === 1 ? "" : "s"} ${keys.join(", ")}`;
  const serviceText = serviceChange(before, after);
  // Report a service change here only if `instance-changes.ts` cannot find it by diffing service
  // lists. There are two such cases:
  // - The change is part of the replayed history.
  // - The health of a draining instance changed. The service list shows it as `draining`
  //   throughout.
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

/**
 * Describes changes to the instances in a member's service document. The tags hold only the
 * document's hash and each instance's state, so the description cannot name the instances.
 */
function documentChange(before: Tags, after: Tags, services: readonly string[]): string {
  const [old, now] = [readDocumentTag(before), readDocumentTag(after)];
  // As a hint at the affected service, list the services that have their own tag, such as
  // `service.web`. The hint may be wrong, because the changed instance may belong to a service that
  // appears only in the service document.
  const hint =
    services.length === 0 || services.length > 3 ? "" : ` (services: ${services.join(", ")})`;
  // The `serf.services` tag identifies each instance only by its position in the service document.
  // If the document's hash has changed, the positions may have changed too, so the old and new
  // states cannot be compared.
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
