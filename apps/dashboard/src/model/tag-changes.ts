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
import {
  EVENT_DELAY_MS,
  type MemberActivity,
  type SourceMember,
} from "../source/cluster-source.ts";
import { grouped } from "./grouped.ts";
import type { TagChange } from "./member-change.ts";
import { isServiceTag } from "./services.ts";
import type { ExplainedActivity } from "./timeline-entry.ts";

type Tags = SourceMember["tags"];
type ServiceChange = Extract<TagChange, { kind: "service" }>;
type Update = Pick<ExplainedActivity, "atMs" | "changes">;

export class TagChanges {
  /** Each member's record as of its most recent event. */
  readonly #lastEvent = new Map<string, SourceMember>();
  /**
   * Each member's record in the first member list that included the member. It serves as the
   * previous record when the member's first live event arrives. A later member list cannot serve this
   * purpose, because it may already contain the change that the event reports.
   */
  readonly #listed = new Map<string, SourceMember>();
  /**
   * When a member list first showed a change of ordinary tags whose event is still being coalesced.
   * The event's own time could place the change after a health check failure that it preceded.
   */
  readonly #firstSeenMs = new Map<string, number>();

  listed(member: SourceMember, atMs: number): void {
    const { name, tags } = member;
    const before = this.#previous(name)?.tags;
    if (before === undefined) this.#listed.set(name, member);
    else if (ordinaryChanges(before, tags).length === 0) this.#firstSeenMs.delete(name);
    else if (!this.#firstSeenMs.has(name)) this.#firstSeenMs.set(name, atMs);
  }

  forget(name: string): void {
    this.#lastEvent.delete(name);
    this.#listed.delete(name);
    this.#firstSeenMs.delete(name);
  }

  /**
   * Adds a description of what changed to a member-update event. If its members changed in
   * different ways, the event is split into one event per distinct change. Other events are
   * returned unchanged. This must be called for every member event, oldest first, and events that
   * are older than the first member list must precede that list.
   *
   * @param isReplayed - whether the event is replayed history, which no diff of service lists
   *   covers.
   */
  explain(activity: MemberActivity, isReplayed: boolean): readonly ExplainedActivity[] {
    const { kind, members = [] } = activity;
    const updates = members.flatMap((member) => {
      const { name } = member;
      const found =
        kind === "member-update" ? this.#updatesOf(member, activity.atMs, isReplayed) : [];
      this.#lastEvent.set(name, member);
      this.#firstSeenMs.delete(name);
      return found.map((update) => ({ name, update }));
    });
    if (kind !== "member-update" || members.length === 0) return [activity];
    return grouped(updates, ({ update }) => [update]).map((group) => ({
      ...activity,
      names: group.map(({ name }) => name),
      ...group[0].update,
    }));
  }

  #previous(name: string): SourceMember | undefined {
    return this.#lastEvent.get(name) ?? this.#listed.get(name);
  }

  /** Splits a member's update into a change of ordinary tags and a change of services. */
  #updatesOf(
    { name, address, tags }: SourceMember,
    atMs: number,
    isReplayed: boolean,
  ): readonly Update[] {
    const previous = this.#previous(name);
    if (previous === undefined) return [{ atMs }];
    const before = previous.tags;
    // HashiCorp Serf repeats every earlier update whenever it delivers coalesced member events.
    if (changedTags(before, tags).length === 0)
      return previous.address === address ? [] : [{ atMs }];
    const seenMs = this.#firstSeenMs.get(name) ?? atMs;
    const ofServices = serviceChanges(before, tags);
    // Report a service change here only if `instance-changes.ts` cannot find it by diffing service
    // lists. There are two such cases:
    // - The change is part of the replayed history.
    // - The health of a draining instance changed. The service list shows it as `draining`
    //   throughout.
    const shouldReport =
      isReplayed ||
      ofServices.some((change) => change.kind === "service" && change.isHiddenByDrain);
    return [
      // A change that was seen longer ago is a different one, whose event was lost.
      {
        atMs: atMs - seenMs > EVENT_DELAY_MS ? atMs : seenMs,
        changes: ordinaryChanges(before, tags),
      },
      { atMs, changes: shouldReport ? ofServices : [] },
    ].filter(({ changes }) => changes.length > 0);
  }
}

function changedTags(before: Tags, after: Tags): readonly (readonly [string, string])[] {
  return Object.entries({ ...before, ...after }).filter(([key]) => before[key] !== after[key]);
}

/** Describes changes to the tags that do not encode services. */
function ordinaryChanges(before: Tags, after: Tags): readonly TagChange[] {
  const hasServices = (): boolean =>
    Object.entries({ ...before, ...after }).some(([key, value]) => isServiceTag(key, value));
  const keys = changedTags(before, after)
    .filter(([key, value]) => !isServiceTag(key, value) && !(isDrainTag(key) && hasServices()))
    .map(([key]) => key);
  return keys.length === 0 ? [] : [{ kind: "tags", keys }];
}

function serviceChanges(before: Tags, after: Tags): readonly TagChange[] {
  const [old, now] = [statesOf(before), statesOf(after)];
  const services = [...new Set([...now.keys(), ...old.keys()])];
  const changes = services.flatMap((service): readonly ServiceChange[] => {
    const [was, is] = [old.get(service), now.get(service)];
    if (was?.state === is?.state && was?.isHiddenByDrain === is?.isHiddenByDrain) return [];
    return [is ?? { kind: "service", service, state: "gone", isHiddenByDrain: false }];
  });
  return changes.length > 0 ? changes : documentChanges(before, after, services);
}

/**
 * Describes changes to the instances in a member's service document. The tags hold only the
 * document's hash and each instance's state, so the description cannot name the instances.
 */
function documentChanges(
  before: Tags,
  after: Tags,
  likelyServices: readonly string[],
): readonly TagChange[] {
  const [old, now] = [readDocumentTag(before), readDocumentTag(after)];
  // The `serf.services` tag identifies each instance only by its position in the service document.
  // If the document's hash has changed, the positions may have changed too, so the old and new
  // states cannot be compared.
  if (old?.hash !== now?.hash) return [{ kind: "document", states: undefined, likelyServices }];
  const changed = new Set(now?.states.filter((state, index) => state !== old?.states[index]));
  const states = [...changed].map((state) =>
    state === "drained" ? "draining" : (state ?? "gone"),
  );
  return states.length === 0 ? [] : [{ kind: "document", states, likelyServices }];
}

function statesOf(tags: Tags): ReadonlyMap<string, ServiceChange> {
  const instances = instancesOf({ name: "", status: "alive", tags });
  return new Map(
    instances.map((instance) => {
      const { check, service, withheld = check } = instance;
      const isHiddenByDrain = instance.state !== check && check !== "passing";
      const state = isHiddenByDrain ? withheld : shownState(instance);
      return [service, { kind: "service", service, state, isHiddenByDrain }];
    }),
  );
}
