/** Registers and deregisters instances and health checks at runtime. */
import { withDefaultAddress, type CheckDefinition } from "../definitions/check-definition.ts";
import {
  type Declarations,
  type InstanceDefinition,
  detachChecks,
} from "../definitions/instance-definition.ts";
import {
  type StandaloneCheck,
  standaloneCheck,
} from "../definitions/standalone-check-definition.ts";
import { findById, quoteIfNeeded } from "../instance/instance-names.ts";
import { truncateOutput } from "../instance/strings.ts";
import { ViolationError } from "../instance/rejection.ts";
import {
  checksOwnedBy,
  declaredInstances,
  inheritedChecks,
  merged,
  rejectProgramInstance,
  replacement,
} from "./merge-definitions.ts";
import { drainOf, notFound, targetFlag } from "./drain-targets.ts";
import { checksOf, fieldsOf, findInstance, type MemberState } from "./member-state.ts";
import { type RegisterOptions, ServiceError, withRejection } from "./service-calls-api.ts";

/** An existing instance and the new definition that replaces it. */
type Replacement = Record<"old" | "definition", InstanceDefinition>;

/**
 * Applies a registration. As in Consul, re-registering an instance in Consul's format retains the
 * existing checks that the new definition omits. Otherwise, updating a tag would remove the checks
 * and mark a dead service as passing.
 *
 * @throws {ServiceError} `not-found` if a check refers to an unknown instance.
 * @throws {RangeError} if the registration violates the `isLimited` restriction.
 */
export function withRegistered(
  before: MemberState,
  { instances, standaloneChecks }: Declarations,
  { replacesChecks = false, isLimited = false }: RegisterOptions,
): MemberState {
  let state = before;
  for (const definition of instances) {
    rejectProgramInstance(before, definition.fields.id);
    const old = before.instances.find((each) => replacement(each.definition, [definition]));
    const keepsChecks = definition.form === "consul" && !replacesChecks;
    if (old !== undefined) state = withoutAdditions(state, old.definition);
    if (old === undefined || !keepsChecks) continue;
    const move = { old: old.definition, definition };
    state = withRetainedChecks(state, before, move);
    if (isLimited) rejectRedirectedSecrets(state, move);
  }
  state = { ...state, registered: merged(state.registered, instances) };
  const known = declaredInstances(state).map(({ fields }) => fields);
  const added = standaloneChecks.map((standalone) => {
    if (standalone.owner === undefined) return standalone;
    const owner = findById(known, standalone.owner)?.id;
    if (owner === undefined) {
      const rejection = { field: "service_id", reason: "is not an instance on this member" };
      throw withRejection(notFound("instance", standalone.owner, known), rejection);
    }
    rejectProgramInstance(state, owner);
    return ownedBy(owner, standalone);
  });
  const isReplaced = ({ owner, check }: StandaloneCheck): boolean =>
    added.some((each) => each.owner === owner && each.check.id === check.id);
  const others = state.registeredChecks.filter((each) => !isReplaced(each));
  return { ...state, registeredChecks: [...others, ...added] };
}

/** Returns the IDs of a registration's inline and standalone checks. */
export function checkIdsOf({ instances, standaloneChecks }: Declarations): ReadonlySet<string> {
  return new Set([
    ...instances.flatMap(({ checks }) => checks.map(({ id }) => id)),
    ...standaloneChecks.map(({ check }) => check.id),
  ]);
}

/**
 * Deregisters an instance.
 *
 * @throws if the instance is unknown or was not added by a registration.
 */
export function withoutInstance(state: MemberState, id: string): MemberState {
  const instance = findInstance(state, id)?.definition;
  if (instance === undefined) throw notFound("instance", id, fieldsOf(state));
  if (state.registered.includes(instance)) return withoutRegistered(state, instance);
  rejectProgramInstance(state, instance.fields.id);
  const advice = "remove it there and reload, or drain it";
  throw new RangeError(`${quoteIfNeeded(id)} is in the agent's configuration: ${advice}`);
}

/**
 * Returns a warning for each configured instance that is active again because the instance that
 * overrode it was deregistered. The warning also says whether the restored instance is drained.
 */
export function unshadowedWarnings(before: MemberState, after: MemberState): string[] {
  const shown = new Set(before.instances.map(({ definition }) => definition));
  return after.instances
    .filter(({ definition }) => !shown.has(definition))
    .map(({ definition: { fields } }) => {
      const drain = drainOf(fields, after.drains);
      const rest =
        drain && `, and it is drained: run 'serf drain -off${targetFlag(drain)}' to end the drain`;
      return `the configured instance ${quoteIfNeeded(fields.id)} is restored${rest ?? ""}.`;
    });
}

/** Removes a registered instance together with its registered checks. */
export function withoutRegistered(state: MemberState, definition: InstanceDefinition): MemberState {
  const registered = state.registered.filter((each) => each !== definition);
  return { ...withoutAdditions(state, definition), registered };
}

/**
 * Deregisters a health check.
 *
 * @throws if the check is unknown or was not added by a registration.
 */
export function withoutCheck(state: MemberState, id: string): MemberState {
  const holder = state.registered.find(({ checks }) => checks.some((each) => each.id === id));
  const detached = holder && detachChecks(holder);
  const all = uniqueChecks([...(detached?.standaloneChecks ?? []), ...state.registeredChecks]);
  const registeredChecks = all.filter(({ check }) => check.id !== id);
  if (registeredChecks.length < all.length) {
    const registered = state.registered.map((each) =>
      detached && each === holder ? detached.bare : each,
    );
    return { ...state, registered, registeredChecks };
  }
  const owner = state.announced.find(({ checks }) => checks.some((each) => each.id === id));
  if (owner !== undefined) rejectProgramInstance(state, owner.fields.id);
  const name = quoteIfNeeded(id.slice(0, 200));
  if (checksOf(state).some(({ definition }) => definition.id === id)) {
    throw new RangeError(
      `the check ${name} is in the agent's configuration: remove it there and reload`,
    );
  }
  throw new ServiceError("not-found", `this member has no check ${name}`);
}

function withoutAdditions(state: MemberState, { fields: { id } }: InstanceDefinition): MemberState {
  return {
    ...state,
    registeredChecks: state.registeredChecks.filter(({ owner }) => owner !== id),
    heirs: state.heirs.filter((each) => each !== id),
  };
}

/**
 * Carries an instance's existing checks over when the instance is re-registered.
 *
 * - Registered checks are copied into the new registration.
 * - Configured checks stay in the configuration. The instance's ID is added to `heirs`, which makes
 *   the instance read them from there.
 *
 * Copying a configured check would stop a reload from updating it. It could also put a script check
 * into a registration, which is forbidden.
 */
function withRetainedChecks(
  state: MemberState,
  before: MemberState,
  { old, definition }: Replacement,
): MemberState {
  const { id } = definition.fields;
  const wasRegistered = before.registered.includes(old);
  const kept = uniqueChecks([
    ...(wasRegistered ? detachChecks(old).standaloneChecks : []),
    ...before.registeredChecks.filter(({ owner }) => owner === old.fields.id),
  ])
    .filter(({ check }) => !definition.checks.some((each) => each.id === check.id))
    .map((standalone) => ownedBy(id, standalone));
  const isHeir = !wasRegistered || before.heirs.includes(old.fields.id);
  return {
    ...state,
    registeredChecks: [...state.registeredChecks, ...kept],
    heirs: isHeir ? [...state.heirs, id] : state.heirs,
  };
}

/**
 * Rejects a re-registration that could leak the secrets in an HTTP check, such as its headers. This
 * happens if the instance keeps the check but changes its address or port, because the check would
 * then send the secrets to the new address.
 *
 * Configured checks are tested even if a registered check overrides them, because the caller could
 * deregister the overriding check later.
 */
function rejectRedirectedSecrets(state: MemberState, { old, definition }: Replacement): void {
  const { id } = definition.fields;
  const kept = [
    ...(state.heirs.includes(id) ? inheritedChecks(state, definition) : []),
    ...checksOwnedBy(id, state.registeredChecks),
  ];
  const urlAt = (check: CheckDefinition, { fields }: InstanceDefinition): string | false => {
    const resolved = withDefaultAddress(check, fields.ownAddress ?? state.host, fields.port);
    return resolved.kind === "http" && resolved.url;
  };
  const moved = kept.find(
    (check) => maySendSecret(check) && urlAt(check, old) !== urlAt(check, definition),
  );
  if (moved === undefined) return;
  throw new ViolationError(
    { reason: "this token may not send an existing check's secrets to another address or port" },
    `${quoteIfNeeded(id)} would keep its check ${quoteIfNeeded(truncateOutput(moved.id))}, and this token may not send that check's ` +
      "headers, body or query to another address or port. Register with ?replace-existing-checks and a check of your own, or with the RPC token",
  );
}

function maySendSecret(check: CheckDefinition): boolean {
  if (check.kind !== "http") return false;
  return check.headers.length > 0 || check.body !== "" || /\?|^\w+:\/\/[^/]*@/.test(check.url);
}

/** Removes duplicate IDs, keeping the last definition of each check. */
function uniqueChecks(list: readonly StandaloneCheck[]): readonly StandaloneCheck[] {
  return [...new Map(list.map((standalone) => [standalone.check.id, standalone])).values()];
}

/** Sets a check's owner to the canonical instance ID, which may differ in case from the input. */
function ownedBy(owner: string, standalone: StandaloneCheck): StandaloneCheck {
  return standaloneCheck({ check: standalone.check, normalised: standalone.entry.check }, owner);
}
