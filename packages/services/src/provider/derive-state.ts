/**
 * Recomputes the derived parts of a member's state after a change. Instances are derived from their
 * definitions and checks. The tags, the service document and the persisted state are then derived
 * from the instances.
 */
import { encodeDocument } from "../announcement/service-document.ts";
import { isSameService, serviceTagName, tagsWhere } from "../instance/service-tags.ts";
import { checkAt, type CheckStatus, EXPIRED_HEARTBEAT, NO_HEARTBEAT } from "./check-status.ts";
import {
  type CheckStart,
  defineChecks,
  defineInstance,
  deriveStateFromChecks,
  instanceDeadlineMs,
} from "./checked-instance.ts";
import { declaredChecks, declaredInstances } from "./merge-definitions.ts";
import { drainOf } from "./drain-targets.ts";
import { reconcileDrains } from "./drains.ts";
import { announcementOf, validateDeclaredChecks, requireDrainRoom } from "./limits.ts";
import { fieldsOf, type MemberState } from "./member-state.ts";
import type { SavedServices } from "./saved-services.ts";

/** The fields of the state from which the instances are derived. */
const DEFINITION_KEYS = [
  "configured",
  "configuredChecks",
  "registered",
  "registeredChecks",
  "announced",
  "heirs",
  "expired",
  "host",
] as const;

/** The context needed to initialise the health checks of new instances. */
export type DeriveContext = Omit<CheckStart, "host">;

/**
 * Recomputes the derived fields of `draft`. Each step is skipped if its inputs are unchanged,
 * because most changes are check results that do not alter any state.
 *
 * @throws {RangeError} if the new state is invalid or exceeds a limit.
 */
export function deriveState(
  before: MemberState,
  draft: MemberState,
  context: DeriveContext,
): MemberState {
  const { now } = context;
  const isRedeclared = DEFINITION_KEYS.some((part) => draft[part] !== before[part]);
  const declared = isRedeclared ? deriveInstances(before, draft, context) : draft;
  const isRetagged =
    isRedeclared || draft.otherTags !== before.otherTags || draft.drains !== before.drains;
  const drains = isRetagged
    ? reuseIfSame(before.drains, reconcileDrains(before, declared, now))
    : before.drains;
  const memberChecks = reuseIfSame(
    before.memberChecks,
    declared.memberChecks.map((check) => checkAt(check, now)),
  );
  const instances = declared.instances.map((instance, at) => {
    const isUnchanged =
      instance === before.instances[at] &&
      instance.memberChecks === memberChecks &&
      now.monotonicMs < instanceDeadlineMs(instance);
    if (isUnchanged) return instance;
    const isDrained = drainOf(instance.definition.fields, drains) !== undefined;
    return deriveStateFromChecks(instance, { memberChecks, isDrained, now });
  });
  const checked = { ...declared, drains, instances, memberChecks };
  const hasNewState = instances.some(
    ({ state, isPending }, at) =>
      state !== before.instances[at]?.state || isPending !== before.instances[at].isPending,
  );
  const announced = isRetagged || hasNewState ? deriveTags(checked) : checked;
  return { ...announced, saved: deriveSaved(announced, before.saved) };
}

function deriveInstances(
  before: MemberState,
  draft: MemberState,
  context: DeriveContext,
): MemberState {
  const definitions = declaredInstances(draft);
  const bytes = encodeDocument(definitions.map(({ fields }) => fields));
  const all = definitions.map((definition) => ({
    definition,
    declared: declaredChecks(draft, definition),
  }));
  const ofMember = declaredChecks(draft, undefined);
  const owned = all.map(({ definition, declared }) => ({
    id: definition.fields.id,
    checks: declared,
  }));
  validateDeclaredChecks([...owned, { id: undefined, checks: ofMember }], draft);
  const start = { ...context, host: draft.host };
  const byId = new Map(draft.instances.map((each) => [each.definition.fields.id, each]));
  const instances = all.map(({ definition, declared }) => {
    const old = byId.get(definition.fields.id);
    const isSame =
      old?.definition === definition && reuseIfSame(old.declared, declared) === old.declared;
    if (isSame && draft.host === before.host) return old;
    return defineInstance({ definition, declared }, old, start);
  });
  const isAnnounced = draft.instances.some(({ isPending }) => isPending !== true);
  const memberChecks = defineChecks(
    {
      owner: { id: "" },
      declared: ofMember,
      inherited: isAnnounced ? draft.memberChecks : undefined,
    },
    draft.memberChecks,
    start,
  );
  // Drop registered checks whose instance no longer exists, for example after a reload.
  const owners = new Set([undefined, ...owned.map(({ id }) => id)]);
  const registeredChecks = draft.registeredChecks.filter(({ owner }) => owners.has(owner));
  const hash = definitions.length === 0 ? "" : draft.settings.hash(bytes);
  return { ...draft, instances, memberChecks, registeredChecks, document: { hash, bytes } };
}

/**
 * Computes the member's tags. An instance takes precedence over a manually set `service.NAME` tag
 * for the same service. The manual tag is dropped, even if there is no space for the instance's own
 * port tag.
 */
function deriveTags(state: MemberState): MemberState {
  const portTags = fieldsOf(state).map(({ service }) => serviceTagName(service));
  const others = tagsWhere(
    state.otherTags,
    (tag) => !portTags.some((own) => isSameService(own, tag)),
  );
  const announced = announcementOf(state, others);
  requireDrainRoom(announced);
  const kept = tagsWhere(others, (tag) => !Object.hasOwn(announced.tags, tag));
  const keepsAllTags = Object.keys(kept).length === Object.keys(state.otherTags).length;
  const otherTags = keepsAllTags ? state.otherTags : kept;
  return { ...state, otherTags, tags: { ...otherTags, ...announced.tags } };
}

function deriveSaved(state: MemberState, before: SavedServices): SavedServices {
  const { registered, registeredChecks, drains, instances, memberChecks } = state;
  const reportsOf = (
    id: string,
    checks: readonly Pick<CheckStatus, "definition" | "report">[],
  ): SavedServices["reports"] =>
    checks.flatMap(({ report = NO_HEARTBEAT, definition }) =>
      definition.kind === "ttl" ? { ...report, check: definition.id, id } : [],
    );
  const saved: SavedServices = {
    registered: reuseIfSame(
      before.registered,
      registered.map(({ entry }) => entry),
    ),
    checks: reuseIfEqual(
      before.checks,
      registeredChecks.map(({ entry, check }) => ({ entry: entry.check, form: check.form })),
    ),
    heirs: reuseIfSame(before.heirs, state.heirs),
    drains,
    reports: reuseIfEqual(before.reports, [
      ...instances.flatMap(({ definition, checks }) =>
        state.announced.includes(definition) ? [] : reportsOf(definition.fields.id, checks),
      ),
      ...reportsOf("", memberChecks),
      // `expired` holds configured instances that were deregistered for staying critical. A restart
      // brings them back, so persist their TTL checks as critical. Otherwise, they could come back
      // as passing.
      ...state.expired.flatMap((instance) =>
        reportsOf(
          instance.fields.id,
          declaredChecks(state, instance).map((definition) => ({
            definition,
            report: EXPIRED_HEARTBEAT,
          })),
        ),
      ),
    ]),
  };
  return hasSameValues(saved, before) ? before : saved;
}

function reuseIfEqual<Item extends object>(
  old: readonly Item[],
  list: readonly Item[],
): readonly Item[] {
  const isEqual =
    old.length === list.length && list.every((item, at) => hasSameValues(item, old[at] ?? {}));
  return isEqual ? old : list;
}

function reuseIfSame<Item>(old: readonly Item[], list: readonly Item[]): readonly Item[] {
  return old.length === list.length && hasSameValues(list, old) ? old : list;
}

function hasSameValues(left: object, right: object): boolean {
  return Object.entries(left).every(([key, value]) => value === Reflect.get(right, key));
}
