/**
 * Instances announced by the application that embeds the member. Only the application can change
 * them. They survive a reload but are not persisted, because a restarted application announces its
 * instances again.
 */
import type { InstanceDefinition } from "../definitions/instance-definition.ts";
import { quoteIfNeeded } from "../instance/instance-names.ts";
import type { CheckState } from "../instance/service-tags.ts";
import { merged, readRegistered, replacement } from "./merge-definitions.ts";
import { notFound } from "./drain-targets.ts";
import { fieldsOf, findInstance, type MemberState } from "./member-state.ts";
import type { Now } from "./now.ts";
import { withoutRegistered } from "./registrations.ts";
import { withCheckRun } from "./check-results.ts";

/**
 * The two health sources of an application's instance: the state that the application sets, and the
 * result of its check function. The instance takes the worse of the two states.
 */
export type ProgramSource = "state" | "check";

/**
 * A health result for an application's instance, from either its reported state or its check
 * function.
 */
export interface ProgramResult {
  readonly id: string;
  readonly source: ProgramSource;
  readonly state: CheckState;
  /** Apply this result immediately, and do not count it as a flap. */
  readonly isFirst?: boolean;
}

/** The health sources, in the same order as the instance's checks. */
export const PROGRAM_SOURCES: readonly ProgramSource[] = ["state", "check"];

/**
 * The health checks of an application's instance, one for each of `PROGRAM_SOURCES`.
 *
 * The agent must not run these checks itself, so they are declared as TTL checks. They never
 * expire, whatever the `ttl` value is. A TTL countdown starts only with a heartbeat, and the
 * application's results are not applied as heartbeats.
 */
const CHECKS = [{ ttl: "1h", rise: 1, fall: 1 }, { ttl: "1h" }];

/**
 * Adds an application's instance, overriding any other instance with the same ID.
 *
 * @throws if the definition is invalid.
 */
export function withAnnounced(
  before: MemberState,
  entry: object,
): { readonly state: MemberState; readonly added: readonly InstanceDefinition[] } {
  const added = readRegistered([{ ...entry, checks: CHECKS }]).instances;
  const replaced = before.registered.filter((each) => replacement(each, added) !== undefined);
  const state = replaced.reduce(withoutRegistered, before);
  return { state: { ...state, announced: merged(state.announced, added) }, added };
}

/**
 * Removes an application's instance.
 *
 * @throws {ServiceError} `not-found` for an unknown ID.
 */
export function withoutAnnounced(state: MemberState, id: string): MemberState {
  const { definition } = announcedInstance(state, id);
  return { ...state, announced: state.announced.filter((each) => each !== definition) };
}

/**
 * Applies a health result to an application's instance.
 *
 * @throws {ServiceError} `not-found` for an unknown ID.
 */
export function withProgramResult(
  state: MemberState,
  result: ProgramResult,
  now: Now,
): MemberState {
  const { id, source, state: reported, isFirst } = result;
  const { key = "" } = announcedInstance(state, id).checks[PROGRAM_SOURCES.indexOf(source)] ?? {};
  const output =
    source === "state" ? `the application reported ${reported}` : `its check returned ${reported}`;
  return withCheckRun(state, { key, state: reported, output, isFirst }, now);
}

/** Returns a warning for each instance that an application's instance overrides. */
export function displacedWarnings(
  others: readonly InstanceDefinition[],
  announced: readonly InstanceDefinition[],
): string[] {
  return others
    .filter((each) => replacement(each, announced) !== undefined)
    .map(({ fields }) => quoteIfNeeded(fields.id))
    .map(
      (id) =>
        `The application's instance ${id} overrides the agent's instance: to keep both, give each a unique id`,
    );
}

function announcedInstance(state: MemberState, id: string): MemberState["instances"][number] {
  const instances = state.instances.filter(({ definition }) =>
    state.announced.includes(definition),
  );
  const found = findInstance({ ...state, instances }, id);
  if (found === undefined) throw notFound("instance", id, fieldsOf({ instances }));
  return found;
}
