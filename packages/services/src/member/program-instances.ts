/**
 * The instances of the program in which the member runs. Only that program changes them. A reload keeps
 * them, and no file does: the next program announces its own.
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

/** Such an instance has two checks: what its program has set, and what its function finds. The worse one counts. */
export type ProgramSource = "state" | "check";

/** What one source says of an instance. */
export interface ProgramResult {
  readonly id: string;
  readonly source: ProgramSource;
  readonly state: CheckState;
  /** It counts at once, and is no flapping. */
  readonly isFirst?: boolean;
}

/** In the order of the checks. */
export const PROGRAM_SOURCES: readonly ProgramSource[] = ["state", "check"];

/** Nobody runs this kind. Its time begins only with a heartbeat, and these get results instead. */
const CHECKS = [{ ttl: "1h", rise: 1, fall: 1 }, { ttl: "1h" }];

/** The instance takes the place of any other with its id. @throws as `readRegistered`. */
export function withAnnounced(
  before: MemberState,
  entry: object,
): { readonly state: MemberState; readonly added: readonly InstanceDefinition[] } {
  const added = readRegistered([{ ...entry, checks: CHECKS }]).instances;
  const replaced = before.registered.filter((each) => replacement(each, added) !== undefined);
  const state = replaced.reduce(withoutRegistered, before);
  return { state: { ...state, announced: merged(state.announced, added) }, added };
}

/** @throws {ServiceError} `not-found`. */
export function withoutAnnounced(state: MemberState, id: string): MemberState {
  const { definition } = announcedInstance(state, id);
  return { ...state, announced: state.announced.filter((each) => each !== definition) };
}

/** @throws {ServiceError} `not-found`. */
export function withProgramResult(
  state: MemberState,
  result: ProgramResult,
  now: Now,
): MemberState {
  const { id, source, state: said, isFirst } = result;
  const { key = "" } = announcedInstance(state, id).checks[PROGRAM_SOURCES.indexOf(source)] ?? {};
  const output =
    source === "state" ? `the application reported ${said}` : `its check returned ${said}`;
  return withCheckRun(state, { key, state: said, output, isFirst }, now);
}

/** One text for each of these instances whose place one of the program takes. */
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
