/** The start of a member, from its configuration and from what it has saved. */
import { nameByteLength } from "@x/swim/wire/internal";
import type { InstanceDefinition } from "../definitions/instance-definition.ts";
import {
  isSameService,
  serviceTagName,
  startDrain,
  type Tags,
  tagsWhere,
} from "../instance/service-tags.ts";
import { shadowingWarnings, readConfigured } from "./merge-definitions.ts";
import { type RestoredDrains, shorterDrainFallbacks, withoutDrainTags } from "./restore-drains.ts";
import { requireTagRoom } from "./limits.ts";
import type { AcceptedChange, MemberStart } from "./member-change.ts";
import type { MemberState } from "./member-state.ts";
import type { MemberNote } from "./log-notes.ts";
import { keptTags } from "./non-service-tags.ts";
import { type Restored, restoreRegistered } from "./restore-registered.ts";
import { NOTHING_SAVED, type SavedServices } from "./saved-services.ts";
import { type DeriveContext, deriveState } from "./derive-state.ts";

/**
 * A saved entry that is refused is skipped with an error in the notes. Saved drains are shortened before
 * it comes to that: the entries are chosen beside their shortest form, and they get the room that is left.
 *
 * @throws for a fault of the configuration.
 */
export function initialState(
  empty: MemberState,
  start: MemberStart,
  given: DeriveContext,
): Omit<AcceptedChange, "added"> {
  const { tags = {}, services, saved = NOTHING_SAVED } = start;
  const draft = { ...empty, configuredTags: tags, ...readConfigured(services) };
  const whole = { tags: start.keptTags ?? drainTags(saved), drains: saved.drains, warnings: [] };
  const shorter = shorterDrainFallbacks(whole);
  const stateWith = (restored: Restored, kept: RestoredDrains): MemberState => {
    const { instances: registered, loneChecks: registeredChecks, skippedChecks } = restored;
    const heirs = saved.heirs.filter((id) => registered.some(({ fields }) => fields.id === id));
    const otherTags = { ...tags, ...kept.tags };
    return deriveState(
      empty,
      { ...draft, registered, registeredChecks, heirs, drains: kept.drains, otherTags },
      { ...given, savedReport: reportFinder(saved, skippedChecks) },
    );
  };
  const restored = restoreRegistered(saved, (tried) => stateWith(tried, shorter.at(-1) ?? whole));
  const { state, warnings } = longestFittingDrains(whole, shorter, (kept) =>
    stateWith(restored, kept),
  );
  const warned = [...warnings, ...shadowingWarnings(state.configured, state.registered)].map(
    (text): MemberNote => ({ topic: "setup", level: "WARN", text }),
  );
  return { state, notes: [...restored.notes, ...warned], warnings };
}

/** In the first files a report names only its check. That of a skipped entry must count for no other. */
function reportFinder(
  { reports }: SavedServices,
  skippedChecks: ReadonlySet<string>,
): NonNullable<DeriveContext["savedReport"]> {
  return (id, check) =>
    reports.find(
      (each) =>
        each.check === check &&
        (each.id === undefined ? !skippedChecks.has(check) : each.id === id),
    );
}

/** @throws {RangeError} if not even the shortest drain fits. Only a member without instances keeps no room for one. */
function longestFittingDrains(
  whole: RestoredDrains,
  shorter: readonly RestoredDrains[],
  stateWith: (kept: RestoredDrains) => MemberState,
): Pick<AcceptedChange, "state" | "warnings"> {
  if (shorter.length === 0) return { state: stateWith(whole), warnings: [] };
  for (const kept of [whole, ...shorter]) {
    try {
      const state = stateWith(kept);
      requireTagRoom(state);
      return { state, warnings: kept.warnings };
    } catch (error) {
      if (!(error instanceof RangeError)) throw error;
    }
  }
  requireTagRoom(stateWith({ ...whole, tags: withoutDrainTags(whole.tags) }));
  throw new RangeError(
    "This member was drained before its restart, and its tags leave no room for that drain. Use fewer or shorter tags",
  );
}

/**
 * A restart brings back the configuration's tags, and instances that their checks have removed or
 * that those of a program hide.
 *
 * @throws {RangeError} if they would not fit beside what it keeps of this state.
 */
export function assertRestartable(state: MemberState, given: DeriveContext): void {
  const { keeps = "nothing" } = state.settings;
  if (keeps === "nothing") return;
  // A drain may end at any time, and then the configuration's tag of that name counts again.
  const isLonger = (tag: string, value: string): boolean =>
    nameByteLength(value) >= nameByteLength(state.configuredTags[tag] ?? "");
  const otherTags =
    keeps === "tags"
      ? state.otherTags
      : { ...state.configuredTags, ...tagsWhere(keptTags(state), isLonger) };
  const expired = state.expired.length === 0 ? state.expired : [];
  // A check may remove a registered instance at any time, and then the tag that it overrules counts again.
  const overrulesNoTag = ({ fields }: InstanceDefinition): boolean =>
    !Object.keys(otherTags).some((tag) => isSameService(tag, serviceTagName(fields.service)));
  const others = state.registered.filter(overrulesNoTag);
  const announced = state.announced.length === 0 ? state.announced : [];
  const draft = { ...state, otherTags, expired, announced };
  try {
    requireTagRoom(deriveState(state, draft, given));
    if (others.length < state.registered.length)
      requireTagRoom(deriveState(state, { ...draft, registered: others }, given));
  } catch (error) {
    if (!(error instanceof RangeError)) throw error;
    const text = `The next restart would fail when it restores the configured tags and services: ${error.message}`;
    throw new RangeError(text, { cause: error });
  }
}

function drainTags({ drains }: SavedServices): Tags {
  const tagged = drains.filter(({ id }) => id === undefined);
  return Object.fromEntries(tagged.flatMap((drain) => Object.entries(startDrain(drain).set)));
}
