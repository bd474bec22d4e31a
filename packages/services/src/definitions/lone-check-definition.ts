/** A check that is declared by itself: for an instance, or for the member and so for all its instances. */
import { type CheckDefinition, type DeclaredCheck, readCheck } from "./check-definition.ts";
import { rawValue, typeName } from "./field-reader.ts";
import type { EntryForm } from "./entry-form-defaults.ts";
import type { LoneCheckEntry } from "./service-entry.ts";

/** A valid entry under the key `check`. */
export interface LoneCheck {
  /** The id of its instance; `undefined` = it is the member's. */
  readonly owner: string | undefined;
  readonly check: CheckDefinition;
  /** What was understood of the entry. In the check's form it means the same. */
  readonly entry: { readonly check: LoneCheckEntry };
}

/** @returns the check. It only counts if there are no `faults`. */
export function readLoneCheck(
  entry: unknown,
  form: EntryForm,
  faults: string[],
): LoneCheck | undefined {
  const declared = readCheck(entry, { id: "", name: "", form }, faults);
  if (declared === undefined) return undefined;
  const { id, name } = declared.check;
  const owner = rawValue(entry, "service_id");
  if (id + name === "") faults.push("a standalone check needs a 'name'");
  if (owner === undefined || typeof owner === "string") {
    const check = { ...declared.check, id: id || name, name: name || id };
    return loneCheck({ ...declared, check }, owner);
  }
  faults.push(`'service_id' must be a string, got ${typeName(owner)}`);
  return undefined;
}

/** The same check, with an entry that needs no instance around it. */
export function loneCheck(
  { check, understood }: DeclaredCheck,
  owner: string | undefined,
): LoneCheck {
  const { id, name } = check;
  const entry = { ...understood, id, name, ...(owner !== undefined && { service_id: owner }) };
  return { owner, check, entry: { check: entry } };
}
