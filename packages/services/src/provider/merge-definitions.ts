/**
 * Merges instances and checks from the configuration, registrations and the embedding application.
 */
import type { CheckDefinition } from "../definitions/check-definition.ts";
import { valueUnder } from "../definitions/entry-form-defaults.ts";
import {
  type Declarations,
  type InstanceDefinition,
  readDeclarations,
  ServiceEntryError,
} from "../definitions/instance-definition.ts";
import type { StandaloneCheck } from "../definitions/standalone-check-definition.ts";
import { findById, quoteIfNeeded } from "../instance/instance-names.ts";
import { ViolationError } from "../instance/rejection.ts";
import type { MemberState } from "./member-state.ts";

type Definitions = readonly InstanceDefinition[];

/**
 * Returns the effective instances in document order. The order depends only on the input lists, so
 * a member produces the same document after a restart.
 */
export function declaredInstances(
  state: Pick<MemberState, "configured" | "registered" | "announced" | "expired">,
): Definitions {
  const configured = state.configured.filter((each) => !state.expired.includes(each));
  return merged(merged(configured, state.registered), state.announced);
}

/**
 * Returns the effective checks of an instance, or of the member if `definition` is `undefined`.
 * When IDs collide, registered checks override configured checks. Within each of those groups,
 * standalone checks override inline checks.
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

/**
 * Returns the checks that the configuration declares for the instance that `heir` overrides. The
 * registered instance `heir` inherits them if its ID is listed in `MemberState.heirs`.
 */
export function inheritedChecks(
  { configured, configuredChecks }: MemberState,
  heir: InstanceDefinition,
): readonly CheckDefinition[] {
  const hidden = configured.find((each) => replacement(each, [heir]));
  return [
    ...(hidden?.checks ?? []),
    ...checksOwnedBy((hidden ?? heir).fields.id, configuredChecks),
  ];
}

/** Filters standalone checks by instance ID. Pass `undefined` for member-level checks. */
export function checksOwnedBy(
  owner: string | undefined,
  list: readonly StandaloneCheck[],
): readonly CheckDefinition[] {
  return list.flatMap((standalone) => (standalone.owner === owner ? standalone.check : []));
}

/** Merges two lists by ID. Entries of `later` replace their match in place, or are appended. */
export function merged(earlier: Definitions, later: Definitions): Definitions {
  return [...new Set([...earlier.map((each) => replacement(each, later) ?? each), ...later])];
}

/** Returns a warning for each configured instance that a registered instance overrides. */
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
 * Parses the services and standalone checks in the configuration.
 *
 * @throws {AggregateError} if a definition is invalid, or if a check refers to an instance that is
 *   not in the configuration.
 */
export function readConfigured(
  entries: readonly unknown[],
): Pick<MemberState, "configured" | "configuredChecks"> {
  const { instances, standaloneChecks } = readDeclarations(entries);
  const fields = instances.map((each) => each.fields);
  const configuredChecks = standaloneChecks.map((standalone, index) => {
    if (standalone.owner === undefined) return standalone;
    const owner = findById(fields, standalone.owner)?.id;
    if (owner !== undefined) return { ...standalone, owner };
    const message = `The check ${quoteIfNeeded(standalone.check.id)} has the 'service_id' ${quoteIfNeeded(standalone.owner)}, but the configuration has no such instance`;
    const entry = entries.filter((each) => valueUnder("check", each) !== undefined)[index];
    throw new AggregateError([new ServiceEntryError(message, entry)], message);
  });
  return { configured: instances, configuredChecks };
}

/**
 * Parses the definitions in a registration.
 *
 * @throws if a definition is invalid or contains a script check.
 */
export function readRegistered(entries: readonly unknown[]): Declarations {
  const read = readDeclarations(entries);
  for (const { fields, checks } of read.instances) rejectScriptChecks(fields.id, checks);
  for (const { check } of read.standaloneChecks) rejectScriptChecks(check.id, [check]);
  return read;
}

/**
 * Rejects script checks in a registration. Otherwise, any client that can reach the agent's ports
 * could execute code on its host.
 *
 * @throws {RangeError} if any check is a script check.
 */
export function rejectScriptChecks(id: string, checks: readonly CheckDefinition[]): void {
  if (checks.every(({ kind }) => kind !== "script")) return;
  const reason = "script checks are only allowed in the agent's configuration";
  throw new ViolationError({ reason }, `${quoteIfNeeded(id)} has a script check: ${reason}`);
}

/**
 * Prevents an external client from changing an instance that the embedding application announced.
 *
 * @throws {RangeError} if the instance belongs to the embedding application.
 */
export function rejectProgramInstance({ announced }: MemberState, id: string): void {
  if (
    findById(
      announced.map(({ fields }) => fields),
      id,
    ) === undefined
  )
    return;
  throw new ViolationError(
    { reason: "the instance belongs to the application that embeds this agent" },
    `${quoteIfNeeded(id)} belongs to the application that embeds this agent: external clients can only drain it`,
  );
}

/** Finds the definition in `later` that overrides the given instance. */
export function replacement(
  { fields }: InstanceDefinition,
  later: Definitions,
): InstanceDefinition | undefined {
  return (
    later.find((each) => each.fields.id === fields.id) ??
    later.find((each) => findById([fields], each.fields.id) !== undefined)
  );
}
