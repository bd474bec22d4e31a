/** Which instances and checks a member has, given those of its configuration and those that were registered. */
import { isLegacyCompatible } from "../announcement/service-document.ts";
import type { CheckDefinition } from "../definitions/check-definition.ts";
import {
  type Declarations,
  type InstanceDefinition,
  readDeclarations,
} from "../definitions/instance-definition.ts";
import type { LoneCheck } from "../definitions/lone-check-definition.ts";
import { findById, quoteIfNeeded } from "../instance/instance-names.ts";
import type { MemberState } from "./member-state.ts";

type Definitions = readonly InstanceDefinition[];

/**
 * In the order of the document. The order follows from the lists alone, so that a member has the
 * same document after a restart.
 */
export function declaredInstances(
  state: Pick<MemberState, "configured" | "registered" | "announced" | "expired">,
): Definitions {
  const configured = state.configured.filter((each) => !state.expired.includes(each));
  const isLast = ({ fields }: InstanceDefinition): number => +!isLegacyCompatible(fields);
  return merged(merged(configured, state.registered), state.announced).toSorted(
    (a, b) => isLast(a) - isLast(b),
  );
}

/**
 * The checks of an instance, or of the member. Of two with one id, a registered one counts before a
 * configured one, and then one that stands by itself.
 */
export function declaredChecks(
  state: MemberState,
  definition: InstanceDefinition | undefined,
): readonly CheckDefinition[] {
  if (definition !== undefined && state.announced.includes(definition)) return definition.checks;
  const owner = definition?.fields.id;
  const isRegistered = definition !== undefined && state.registered.includes(definition);
  const configured = isRegistered
    ? state.heirs.includes(definition.fields.id) && inheritedChecks(state, definition)
    : [...(definition?.checks ?? []), ...checksOwnedBy(owner, state.configuredChecks)];
  const checks = [
    ...(configured || []),
    ...(isRegistered ? definition.checks : []),
    ...checksOwnedBy(owner, state.registeredChecks),
  ];
  return [...new Map(checks.map((check) => [check.id, check])).values()];
}

/** The checks of the configuration that a registered instance has if it is one of the `heirs`. */
export function inheritedChecks(
  { configured, configuredChecks }: MemberState,
  heir: InstanceDefinition,
): readonly CheckDefinition[] {
  const hidden = configured.find((each) => replacement(each, [heir]));
  return [...(hidden?.checks ?? []), ...checksOwnedBy(heir.fields.id, configuredChecks)];
}

/** @param owner - the id of an instance; `undefined` for the member. */
export function checksOwnedBy(
  owner: string | undefined,
  list: readonly LoneCheck[],
): readonly CheckDefinition[] {
  return list.flatMap((lone) => (lone.owner === owner ? lone.check : []));
}

/** The earlier ones, each replaced by a later one with its id, and then the other later ones. */
export function merged(earlier: Definitions, later: Definitions): Definitions {
  return [...new Set([...earlier.map((each) => replacement(each, later) ?? each), ...later])];
}

/** One text for each configured instance whose place one of these takes. */
export function shadowingWarnings(configured: Definitions, registered: Definitions): string[] {
  return configured
    .filter((each) => replacement(each, registered) !== undefined)
    .map(({ fields }) => quoteIfNeeded(fields.id))
    .map(
      (id) =>
        `The registered instance ${id} overrides the configured instance until it is deregistered`,
    );
}

/**
 * @throws {AggregateError} as `readDeclarations`.
 * @throws {RangeError} for a check of an instance that the configuration does not have.
 */
export function readConfigured(
  entries: readonly unknown[],
): Pick<MemberState, "configured" | "configuredChecks"> {
  const { instances, loneChecks } = readDeclarations(entries);
  const fields = instances.map((each) => each.fields);
  const configuredChecks = loneChecks.map((lone) => {
    if (lone.owner === undefined) return lone;
    const owner = findById(fields, lone.owner)?.id;
    if (owner !== undefined) return { ...lone, owner };
    throw new RangeError(
      `The check ${quoteIfNeeded(lone.check.id)} has the 'service_id' ${quoteIfNeeded(lone.owner)}, but the configuration has no such instance`,
    );
  });
  return { configured: instances, configuredChecks };
}

/** @throws as `readDeclarations` and {@link rejectScriptChecks}. */
export function readRegistered(entries: readonly unknown[]): Declarations {
  const read = readDeclarations(entries);
  for (const { fields, checks } of read.instances) rejectScriptChecks(fields.id, checks);
  for (const { check } of read.loneChecks) rejectScriptChecks(check.id, [check]);
  return read;
}

/**
 * Whoever can reach the agent's ports must not be able to run commands on its machine.
 *
 * @throws {RangeError} for a script.
 */
export function rejectScriptChecks(id: string, checks: readonly CheckDefinition[]): void {
  if (checks.every(({ kind }) => kind !== "script")) return;
  throw new RangeError(
    `${quoteIfNeeded(id)} has a script check: script checks are only allowed in the agent's configuration`,
  );
}

/** @throws {RangeError} if a client names an instance that only the program changes. */
export function rejectProgramInstance({ announced }: MemberState, id: string): void {
  if (
    findById(
      announced.map(({ fields }) => fields),
      id,
    ) === undefined
  )
    return;
  throw new RangeError(
    `${quoteIfNeeded(id)} belongs to the application that embeds this agent: external clients can only drain it`,
  );
}

/** The one of `later` that takes the place of an instance. */
export function replacement(
  { fields }: InstanceDefinition,
  later: Definitions,
): InstanceDefinition | undefined {
  return (
    later.find((each) => each.fields.id === fields.id) ??
    later.find((each) => findById([fields], each.fields.id) !== undefined)
  );
}
