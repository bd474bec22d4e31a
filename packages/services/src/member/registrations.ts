/** What registering and removing do to the lists of a member's instances and checks. */
import { withDefaultAddress, type CheckDefinition } from "../definitions/check-definition.ts";
import {
  type Declarations,
  type InstanceDefinition,
  detachChecks,
} from "../definitions/instance-definition.ts";
import { type LoneCheck, loneCheck } from "../definitions/lone-check-definition.ts";
import { findById, quoteIfNeeded } from "../instance/instance-names.ts";
import { truncateOutput } from "../instance/strings.ts";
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
import { type RegisterOptions, ServiceError } from "./service-calls-api.ts";

/** An instance, and the one that is registered in its place. */
type Replacement = Record<"old" | "definition", InstanceDefinition>;

/**
 * As in Consul, an instance in its form keeps the checks that it does not name. Otherwise a change
 * of one tag would make a dead service pass.
 *
 * @throws {ServiceError} `not-found` for a check of an unknown instance; `refused` as `isLimited` says.
 */
export function withRegistered(
  before: MemberState,
  { instances, loneChecks }: Declarations,
  { replacesChecks = false, isLimited = false }: RegisterOptions,
): MemberState {
  let state = before;
  for (const definition of instances) {
    rejectProgramInstance(before, definition.fields.id);
    const old = before.instances.find((each) => replacement(each.definition, [definition]));
    const keeps = definition.form === "consul" && !replacesChecks;
    if (old !== undefined) state = withoutAdditions(state, old.definition);
    if (old === undefined || !keeps) continue;
    const move = { old: old.definition, definition };
    state = withRetainedChecks(state, before, move);
    if (isLimited) rejectRedirectedSecrets(state, move);
  }
  state = { ...state, registered: merged(state.registered, instances) };
  const known = declaredInstances(state).map(({ fields }) => fields);
  const added = loneChecks.map((lone) => {
    if (lone.owner === undefined) return lone;
    const owner = findById(known, lone.owner)?.id;
    if (owner === undefined) throw notFound("instance", lone.owner, known);
    rejectProgramInstance(state, owner);
    return ownedBy(owner, lone);
  });
  const isReplaced = ({ owner, check }: LoneCheck): boolean =>
    added.some((each) => each.owner === owner && each.check.id === check.id);
  const others = state.registeredChecks.filter((each) => !isReplaced(each));
  return { ...state, registeredChecks: [...others, ...added] };
}

/** @throws for an unknown or a configured instance. */
export function withoutInstance(state: MemberState, id: string): MemberState {
  const found = findInstance(state, id)?.definition;
  if (found === undefined) throw notFound("instance", id, fieldsOf(state));
  if (state.registered.includes(found)) return withoutRegistered(state, found);
  rejectProgramInstance(state, found.fields.id);
  const advice = "remove it there and reload, or drain it";
  throw new RangeError(`${quoteIfNeeded(id)} is in the agent's configuration: ${advice}`);
}

/** One text for each configured instance that has got its place back. A drain of its id goes on. */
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

/** The state without all that was registered for this instance. */
export function withoutRegistered(state: MemberState, definition: InstanceDefinition): MemberState {
  const registered = state.registered.filter((each) => each !== definition);
  return { ...withoutAdditions(state, definition), registered };
}

/** @throws for an unknown or a configured check. */
export function withoutCheck(state: MemberState, id: string): MemberState {
  const holder = state.registered.find(({ checks }) => checks.some((each) => each.id === id));
  const apart = holder && detachChecks(holder);
  const all = uniqueChecks([...(apart?.loneChecks ?? []), ...state.registeredChecks]);
  const registeredChecks = all.filter(({ check }) => check.id !== id);
  if (registeredChecks.length < all.length) {
    const registered = state.registered.map((each) =>
      apart && each === holder ? apart.bare : each,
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

/** Configured checks are not copied: they may be scripts, and a reload must still change them. */
function withRetainedChecks(
  state: MemberState,
  before: MemberState,
  { old, definition }: Replacement,
): MemberState {
  const { id } = definition.fields;
  const wasRegistered = before.registered.includes(old);
  const kept = uniqueChecks([
    ...(wasRegistered ? detachChecks(old).loneChecks : []),
    ...before.registeredChecks.filter(({ owner }) => owner === old.fields.id),
  ])
    .filter(({ check }) => !definition.checks.some((each) => each.id === check.id))
    .map((lone) => ownedBy(id, lone));
  const isHeir = !wasRegistered || before.heirs.includes(old.fields.id);
  return {
    ...state,
    registeredChecks: [...state.registeredChecks, ...kept],
    heirs: isHeir ? [...state.heirs, id] : state.heirs,
  };
}

/** A configured check counts also while a registered one hides it: that one can be removed again. */
function rejectRedirectedSecrets(state: MemberState, { old, definition }: Replacement): void {
  const { id } = definition.fields;
  const kept = [
    ...(state.heirs.includes(id) ? inheritedChecks(state, definition) : []),
    ...checksOwnedBy(id, state.registeredChecks),
  ];
  const urlAt = (check: CheckDefinition, { fields }: InstanceDefinition): string | false => {
    const placed = withDefaultAddress(check, fields.ownAddress ?? state.host, fields.port);
    return placed.kind === "http" && placed.url;
  };
  const moved = kept.find(
    (check) => maySendSecret(check) && urlAt(check, old) !== urlAt(check, definition),
  );
  if (moved === undefined) return;
  throw new ServiceError(
    "refused",
    `${quoteIfNeeded(id)} would keep its check ${quoteIfNeeded(truncateOutput(moved.id))}, and this token may not send that check's ` +
      "headers, body or query to another address or port. Register with ?replace-existing-checks and a check of your own, or with the RPC token",
  );
}

function maySendSecret(check: CheckDefinition): boolean {
  if (check.kind !== "http") return false;
  return check.headers.length > 0 || check.body !== "" || /\?|^\w+:\/\/[^/]*@/.test(check.url);
}

/** Of two with one id, the later one counts. */
function uniqueChecks(list: readonly LoneCheck[]): readonly LoneCheck[] {
  return [...new Map(list.map((lone) => [lone.check.id, lone])).values()];
}

/** The id of an instance may be spelt with other capitals. */
function ownedBy(owner: string, lone: LoneCheck): LoneCheck {
  return loneCheck({ check: lone.check, understood: lone.entry.check }, owner);
}
