/**
 * Reads what was registered before a restart. An entry that is refused now is skipped alone: the
 * operator could not deregister it from an agent that is down.
 */
import type { Declarations, InstanceDefinition } from "../definitions/instance-definition.ts";
import { type LoneCheck, readLoneCheck } from "../definitions/lone-check-definition.ts";
import { readRegistered, rejectScriptChecks } from "./merge-definitions.ts";
import type { MemberState } from "./member-state.ts";
import type { MemberNote } from "./log-notes.ts";
import type { SavedCheck, SavedServices } from "./saved-services.ts";

/** The entries that a start takes over. */
export interface Restored extends Declarations {
  /** The ids of the checks of the instances that are skipped. */
  readonly skippedChecks: ReadonlySet<string>;
  /** One for each entry that is skipped. */
  readonly notes: readonly MemberNote[];
}

/** @throws {RangeError} if the member cannot have these entries. */
type ValidateEntries = (restored: Restored) => MemberState;

const NONE: Restored = { instances: [], loneChecks: [], skippedChecks: new Set(), notes: [] };

/** All entries at once, or else as many as the trial accepts. @throws for a fault of the configuration. */
export function restoreRegistered(saved: SavedServices, stateWith: ValidateEntries): Restored {
  try {
    const instances = uniqueIds(saved.registered.flatMap(readSavedInstance));
    const all = { ...NONE, instances, loneChecks: saved.checks.map(readSavedCheck) };
    stateWith(all);
    return all;
  } catch (error) {
    if (!isValidationError(error)) throw error;
  }
  // A fault of the configuration must not be blamed on the entries.
  stateWith(NONE);
  let restored = NONE;
  for (const entry of saved.registered) restored = withInstance(restored, entry, stateWith);
  for (const check of saved.checks) restored = withCheck(restored, check, stateWith);
  return restored;
}

function withInstance(before: Restored, entry: unknown, stateWith: ValidateEntries): Restored {
  let read: readonly InstanceDefinition[] = [];
  try {
    read = readSavedInstance(entry);
    const tried = { ...before, instances: uniqueIds([...before.instances, ...read]) };
    return { ...before, instances: stateWith(tried).registered };
  } catch (error) {
    const ids = read.flatMap(({ checks }) => checks.map(({ id }) => id));
    const what = `instance${read.map(({ fields }) => ` ${JSON.stringify(fields.id)}`).join()}`;
    const skippedChecks = new Set([...before.skippedChecks, ...ids]);
    return { ...withSkippedEntry(before, what, error), skippedChecks };
  }
}

function withCheck(before: Restored, check: SavedCheck, stateWith: ValidateEntries): Restored {
  try {
    const tried = { ...before, loneChecks: [...before.loneChecks, readSavedCheck(check)] };
    return { ...before, loneChecks: stateWith(tried).registeredChecks };
  } catch (error) {
    return withSkippedEntry(before, "check", error);
  }
}

function withSkippedEntry(before: Restored, what: string, error: unknown): Restored {
  if (!isValidationError(error)) throw error;
  const text = `The registered ${what} is skipped: ${error.message.replaceAll("\n", " ")}`;
  return { ...before, notes: [...before.notes, { topic: "setup", level: "ERR", text }] };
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
  rejectScriptChecks(lone.check.id, [lone.check]);
  return lone;
}

function isValidationError(error: unknown): error is Error {
  return error instanceof RangeError || error instanceof AggregateError;
}
