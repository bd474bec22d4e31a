/**
 * Restores persisted registrations at startup. Invalid entries are skipped instead of failing
 * startup, because the operator cannot deregister them while the agent is down.
 */
import type { Declarations, InstanceDefinition } from "../definitions/instance-definition.ts";
import {
  type StandaloneCheck,
  readStandaloneCheck,
} from "../definitions/standalone-check-definition.ts";
import { readRegistered, rejectScriptChecks } from "./merge-definitions.ts";
import type { MemberState } from "./member-state.ts";
import type { MemberNote } from "./log-notes.ts";
import type { SavedCheck, SavedServices } from "./saved-services.ts";
import type { Violation } from "../instance/rejection.ts";

/** The registrations that were restored. */
export interface Restored extends Declarations {
  /** The IDs of the checks whose instance could not be restored. */
  readonly skippedChecks: ReadonlySet<string>;
  /** One log line per skipped entry. */
  readonly notes: readonly MemberNote[];
}

/**
 * Validates a set of restored registrations by building a member state from them.
 *
 * @throws {RangeError} if the registrations conflict or exceed a limit.
 */
type ValidateEntries = (restored: Restored) => MemberState;

const NONE: Restored = { instances: [], standaloneChecks: [], skippedChecks: new Set(), notes: [] };

/**
 * Tries to restore all entries together. If that fails, restores them one at a time and skips the
 * entries that `stateWith` rejects.
 *
 * @throws if the configuration itself is invalid.
 */
export function restoreRegistered(saved: SavedServices, stateWith: ValidateEntries): Restored {
  try {
    const instances = uniqueIds(saved.registered.flatMap(readSavedInstance));
    const all = { ...NONE, instances, standaloneChecks: saved.checks.map(readSavedCheck) };
    stateWith(all);
    return all;
  } catch (error) {
    if (!isValidationError(error)) throw error;
  }
  // Validate the configuration on its own first. Otherwise, an error in the configuration would
  // make every persisted registration look invalid.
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
    const candidate = { ...before, instances: uniqueIds([...before.instances, ...read]) };
    return { ...before, instances: stateWith(candidate).registered };
  } catch (error) {
    const ids = read.flatMap(({ checks }) => checks.map(({ id }) => id));
    const what = `instance${read.map(({ fields }) => ` ${JSON.stringify(fields.id)}`).join()}`;
    const skippedChecks = new Set([...before.skippedChecks, ...ids]);
    return { ...withSkippedEntry(before, what, error), skippedChecks };
  }
}

function withCheck(before: Restored, check: SavedCheck, stateWith: ValidateEntries): Restored {
  try {
    const candidate = {
      ...before,
      standaloneChecks: [...before.standaloneChecks, readSavedCheck(check)],
    };
    return { ...before, standaloneChecks: stateWith(candidate).registeredChecks };
  } catch (error) {
    return withSkippedEntry(before, "check", error);
  }
}

function withSkippedEntry(before: Restored, what: string, error: unknown): Restored {
  if (!isValidationError(error)) throw error;
  const text = `The registered ${what} is skipped: ${error.message.replaceAll("\n", " ")}`;
  return { ...before, notes: [...before.notes, { topic: "setup", level: "ERR", text }] };
}

/**
 * Parses one persisted registration. The entries must be parsed one at a time: separate
 * registrations may use IDs that differ only in case, but `readRegistered` rejects such IDs as
 * duplicates within one call.
 */
function readSavedInstance(entry: unknown): readonly InstanceDefinition[] {
  return readRegistered([entry]).instances;
}

/** Removes duplicate IDs, keeping the last definition of each instance. */
function uniqueIds(list: readonly InstanceDefinition[]): readonly InstanceDefinition[] {
  return [...new Map(list.map((each) => [each.fields.id, each])).values()];
}

/** @throws {RangeError} if the check is invalid. */
function readSavedCheck({ entry, form }: SavedCheck): StandaloneCheck {
  const errors: Violation[] = [];
  const standalone = readStandaloneCheck(entry, form, errors);
  if (standalone === undefined || errors.length > 0)
    throw new RangeError(errors.map(({ message }) => message).join("; "));
  rejectScriptChecks(standalone.check.id, [standalone.check]);
  return standalone;
}

function isValidationError(error: unknown): error is Error {
  return error instanceof RangeError || error instanceof AggregateError;
}
