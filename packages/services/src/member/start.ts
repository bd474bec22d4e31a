/** The start of a member, from its configuration and from what it has saved. */
import { nameByteLength } from "@x/swim/wire/internal";
import type { Declarations, InstanceDefinition } from "../definitions/instance-definition.ts";
import { type LoneCheck, readLoneCheck } from "../definitions/lone-check.ts";
import {
  isSameService,
  serviceTagName,
  startDrain,
  type Tags,
  tagsWhere,
} from "../instance/service-tags.ts";
import { hidingWarnings, readConfigured, readRegistered, refuseScripts } from "./declared.ts";
import { type KeptDrains, shorterForms, withoutDrainTags } from "./kept-drains.ts";
import { requireTagRoom } from "./limits.ts";
import type { AcceptedChange, MemberStart } from "./member-change.ts";
import type { MemberState } from "./member-state.ts";
import type { MemberNote } from "./notes.ts";
import { keptTags } from "./other-tags.ts";
import { NOTHING_SAVED, type SavedCheck, type SavedServices } from "./saved-services.ts";
import { type Circumstances, settle } from "./settle.ts";

/**
 * A saved entry that is refused is skipped with an error in the notes. The operator could not
 * deregister it from an agent that is down. Saved drains are shortened before it comes to that.
 *
 * @throws for a fault of the configuration.
 */
export function started(
  empty: MemberState,
  start: MemberStart,
  given: Circumstances,
): Omit<AcceptedChange, "added"> {
  const { tags = {}, services, saved = NOTHING_SAVED } = start;
  const draft = { ...empty, configuredTags: tags, ...readConfigured(services) };
  const whole = { tags: start.keptTags ?? drainTags(saved), drains: saved.drains, warnings: [] };
  const shorter = shorterForms(whole);
  const notes: MemberNote[] = [];
  // In the first files a report names only its check. That of a skipped entry must count for no other.
  const skippedChecks = new Set<string>();
  const savedReport: Circumstances["savedReport"] = (id, check) =>
    saved.reports.find(
      (each) =>
        each.check === check &&
        (each.id === undefined ? !skippedChecks.has(check) : each.id === id),
    );
  const having = (
    { instances: registered, loneChecks }: Declarations,
    kept: KeptDrains = shorter.at(-1) ?? whole,
  ): MemberState => {
    const heirs = saved.heirs.filter((id) => registered.some(({ fields }) => fields.id === id));
    const added = { registered, registeredChecks: loneChecks, heirs, drains: kept.drains };
    const otherTags = { ...tags, ...kept.tags };
    return settle(empty, { ...draft, ...added, otherTags }, { ...given, savedReport });
  };
  const skip = (what: string, error: unknown): void => {
    if (!isRefusal(error)) throw error;
    const text = `The registered ${what} is skipped: ${error.message.replaceAll("\n", " ")}`;
    notes.push({ topic: "setup", level: "ERR", text });
  };
  const oneByOne = (): Declarations => {
    let state = having({ instances: [], loneChecks: [] });
    for (const entry of saved.registered) {
      let read: Declarations["instances"] = [];
      try {
        read = readSavedInstance(entry);
        state = having({ instances: uniqueIds([...state.registered, ...read]), loneChecks: [] });
      } catch (error) {
        for (const { id } of read.flatMap(({ checks }) => checks)) skippedChecks.add(id);
        skip(`instance${read.map(({ fields }) => ` ${JSON.stringify(fields.id)}`).join()}`, error);
      }
    }
    for (const check of saved.checks) {
      try {
        const loneChecks = [...state.registeredChecks, readSavedCheck(check)];
        state = having({ instances: state.registered, loneChecks });
      } catch (error) {
        skip("check", error);
      }
    }
    return { instances: state.registered, loneChecks: state.registeredChecks };
  };
  let declared: Declarations;
  try {
    const instances = uniqueIds(saved.registered.flatMap(readSavedInstance));
    declared = { instances, loneChecks: saved.checks.map(readSavedCheck) };
    having(declared);
  } catch (error) {
    if (!isRefusal(error)) throw error;
    declared = oneByOne();
  }
  const { state, warnings } = longestForm(whole, shorter, (kept) => having(declared, kept));
  for (const text of [...warnings, ...hidingWarnings(state.configured, state.registered)]) {
    notes.push({ topic: "setup", level: "WARN", text });
  }
  return { state, notes, warnings };
}

/** @throws {RangeError} if not even the shortest drain fits. Only a member without instances keeps no room for one. */
function longestForm(
  whole: KeptDrains,
  shorter: readonly KeptDrains[],
  stateWith: (kept: KeptDrains) => MemberState,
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
 * A restart brings back the configuration's tags, and instances that their checks have removed.
 *
 * @throws {RangeError} if they would not fit beside what it keeps of this state.
 */
export function checkNextStart(state: MemberState, given: Circumstances): void {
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
  const draft = { ...state, otherTags, expired };
  try {
    requireTagRoom(settle(state, draft, given));
    if (others.length < state.registered.length)
      requireTagRoom(settle(state, { ...draft, registered: others }, given));
  } catch (error) {
    if (!(error instanceof RangeError)) throw error;
    const text = `A restart brings back the tags and services of the configuration, and would fail: ${error.message}`;
    throw new RangeError(text, { cause: error });
  }
}

/** Each is read alone: two that were registered in turn may have ids that differ only in capitals. */
function readSavedInstance(entry: unknown): readonly InstanceDefinition[] {
  return readRegistered([entry]).instances;
}

/** Of two with one id, the later one counts. */
function uniqueIds(list: readonly InstanceDefinition[]): readonly InstanceDefinition[] {
  return [...new Map(list.map((each) => [each.fields.id, each])).values()];
}

/** @throws {RangeError} with its faults. */
function readSavedCheck({ entry, form }: SavedCheck): LoneCheck {
  const faults: string[] = [];
  const lone = readLoneCheck(entry, form, faults);
  if (lone === undefined || faults.length > 0) throw new RangeError(faults.join("; "));
  refuseScripts(lone.check.id, [lone.check]);
  return lone;
}

function drainTags({ drains }: SavedServices): Tags {
  const tagged = drains.filter(({ id }) => id === undefined);
  return Object.fromEntries(tagged.flatMap((drain) => Object.entries(startDrain(drain).set)));
}

function isRefusal(error: unknown): error is Error {
  return error instanceof RangeError || error instanceof AggregateError;
}
