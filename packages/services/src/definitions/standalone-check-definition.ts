/**
 * Parses standalone health checks, which are declared outside a service definition. A standalone
 * check applies either to one instance or to all instances of the member.
 */
import { type Violation, violation } from "../instance/rejection.ts";
import { type CheckDefinition, type DeclaredCheck, readCheck } from "./check-definition.ts";
import { rawValue, typeName } from "./field-reader.ts";
import type { EntryForm } from "./entry-form-defaults.ts";
import type { StandaloneCheckEntry } from "./service-entry.ts";

/** A validated standalone health check. */
export interface StandaloneCheck {
  /** The ID of the checked instance, or `undefined` for a member-level check. */
  readonly owner: string | undefined;
  readonly check: CheckDefinition;
  /**
   * The normalised input. Parsing it again, in the format given by `check.form`, yields the same
   * check.
   */
  readonly entry: { readonly check: StandaloneCheckEntry };
}

/** Parses a check and appends any errors to `errors`. Discard the result if there are errors. */
export function readStandaloneCheck(
  entry: unknown,
  form: EntryForm,
  errors: Violation[],
): StandaloneCheck | undefined {
  const declared = readCheck(entry, { id: "", name: "", form }, errors);
  if (declared === undefined) return undefined;
  const { id, name } = declared.check;
  const owner = rawValue(entry, "service_id");
  if (id + name === "") errors.push(violation({ reason: "a standalone check needs a 'name'" }));
  if (owner === undefined || typeof owner === "string") {
    const check = { ...declared.check, id: id || name, name: name || id };
    return standaloneCheck({ ...declared, check }, owner);
  }
  errors.push(
    violation({ field: "service_id", reason: `must be a string, got ${typeName(owner)}` }),
  );
  return undefined;
}

/**
 * Converts a parsed check to a standalone check.
 *
 * @param owner - the ID of the checked instance, or `undefined` if the check applies to all of the
 *   member's instances.
 */
export function standaloneCheck(
  { check, normalised }: DeclaredCheck,
  owner: string | undefined,
): StandaloneCheck {
  const { id, name } = check;
  const entry = { ...normalised, id, name, ...(owner !== undefined && { service_id: owner }) };
  return { owner, check, entry: { check: entry } };
}
