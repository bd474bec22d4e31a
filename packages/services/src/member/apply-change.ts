/**
 * The one function through which a member's services change.
 *
 * It has no effect: the caller announces, stores and logs what it returns, or nothing at all. So any
 * change can be tried first, and each is all or nothing.
 *
 * Read `member-state.ts` first, and `derive-state.ts` next.
 */
import type { ServiceEntryError } from "../definitions/instance-definition.ts";
import { DOCUMENT_TAG } from "../announcement/state-tags.ts";
import { quoteIfNeeded } from "../instance/instance-names.ts";
import { removalMs } from "./check-status.ts";
import { shadowingWarnings, readConfigured, readRegistered } from "./merge-definitions.ts";
import { withDrain, withoutDrain, withoutExpiredDrains } from "./drains.ts";
import { withoutDrainTags } from "./restore-drains.ts";
import { requireTagRoom } from "./limits.ts";
import type {
  AcceptedChange,
  ChangeOutcome,
  MemberChange,
  MemberConfig,
  MemberFault,
  ProgramInstance,
} from "./member-change.ts";
import type { MemberState } from "./member-state.ts";
import {
  drainNotes,
  instanceNotes,
  memberCheckNotes,
  type MemberNote,
  startingDrainNotes,
} from "./log-notes.ts";
import type { Now } from "./now.ts";
import { discardWarnings, tagsAfterReload } from "./non-service-tags.ts";
import {
  displacedWarnings,
  PROGRAM_SOURCES,
  withAnnounced,
  withoutAnnounced,
  withProgramResult,
} from "./program-instances.ts";
import {
  unshadowedWarnings,
  withoutCheck,
  withoutInstance,
  withoutRegistered,
  withRegistered,
} from "./registrations.ts";
import { withHeartbeat, withCheckRun } from "./check-results.ts";
import { ServiceError } from "./service-calls-api.ts";
import { type DeriveContext, deriveState } from "./derive-state.ts";
import { assertRestartable, initialState } from "./initial-state.ts";

/** A settled state, and what else there is to tell. */
type Step = Pick<AcceptedChange, "state"> & Partial<AcceptedChange>;

/**
 * Applies a change to a member's services. What it accepts, the member's next start accepts too.
 *
 * @returns the faults, or the next state with its `tags`, its `document` and what is to be `saved`.
 */
export function applyChange(before: MemberState, change: MemberChange, now: Now): ChangeOutcome {
  try {
    const firstResults = "firstResults" in change ? change.firstResults : undefined;
    const step = reduceChange(before, change, {
      now,
      isRegistration: change.kind === "register" || change.kind === "announce",
      firstResults,
      savedReport: () => undefined,
    });
    const { state, notes = [], warnings = [], added = [] } = step;
    const drains = change.kind === "start" ? startingDrainNotes(state) : drainNotes(before, state);
    return {
      state,
      warnings,
      added,
      notes: [
        ...notes,
        ...memberCheckNotes(before, state),
        ...instanceNotes(before, state, now),
        ...drains,
      ],
    };
  } catch (error) {
    return { faults: faultsOf(error) };
  }
}

function reduceChange(before: MemberState, change: MemberChange, given: DeriveContext): Step {
  const { now } = given;
  const host = ("host" in change ? change.host : undefined) ?? before.host;
  const checked = (draft: MemberState): MemberState => {
    const state = deriveState(before, { ...draft, host }, given);
    requireTagRoom(state);
    assertRestartable(state, given);
    return state;
  };
  switch (change.kind) {
    case "start":
      return initialState({ ...before, host }, change, given);
    case "reload":
      return applyReload(before, change, checked);
    case "tags":
      return { state: checked({ ...before, otherTags: change.tags }) };
    case "register": {
      if (change.services.length === 0) throw new RangeError("there is no service to register");
      const read = readRegistered(change.services);
      const [state, added] = [checked(withRegistered(before, read, change)), read.instances];
      return { state, added, warnings: shadowingWarnings(before.configured, added) };
    }
    case "deregister": {
      const state = checked(withoutInstance(before, change.id));
      return { state, warnings: unshadowedWarnings(before, state) };
    }
    case "deregister-check":
      return { state: checked(withoutCheck(before, change.id)) };
    case "announce":
      return applyAnnouncement(before, change, checked, given);
    case "program-result":
      return { state: deriveState(before, withProgramResult(before, change, now), given) };
    case "withdraw":
      return { state: checked(withoutAnnounced(before, change.id)) };
    case "drain":
      return { state: checked(withDrain(before, change, now)) };
    case "end-drain": {
      const { state, warnings } = withoutDrain(before, change);
      return { state: deriveState(before, state, given), warnings };
    }
    case "heartbeat":
      return { state: deriveState(before, withHeartbeat(before, change, now), given) };
    case "result":
      return { state: deriveState(before, withCheckRun(before, change, now), given) };
    case "time":
      return applyElapsedTime(before, given);
  }
}

function applyAnnouncement(
  before: MemberState,
  { service, first }: ProgramInstance,
  checked: (draft: MemberState) => MemberState,
  given: DeriveContext,
): Step {
  const { state: draft, added } = withAnnounced(before, service);
  const id = added[0]?.fields.id ?? "";
  let state = checked(draft);
  for (const source of PROGRAM_SOURCES) {
    const result = { id, source, state: first[source] ?? "passing", isFirst: true };
    state = deriveState(state, withProgramResult(state, result, given.now), given);
  }
  if (DOCUMENT_TAG in before.otherTags && !(DOCUMENT_TAG in state.otherTags)) {
    throw new RangeError(
      `this member's services are announced by another process: give ${JSON.stringify(id)} only a name and a port, or register it with that process`,
    );
  }
  const shown = before.instances.map(({ definition }) => definition);
  const ofAgent = shown.filter((each) => !before.announced.includes(each));
  return { state, added, warnings: displacedWarnings(ofAgent, added) };
}

function applyReload(
  before: MemberState,
  { tags = {}, services }: MemberConfig,
  checked: (draft: MemberState) => MemberState,
): Step {
  const declared = readConfigured(services);
  const otherTags = tagsAfterReload(before, tags);
  const draft = { ...before, ...declared, configuredTags: tags, expired: [], otherTags };
  let state: MemberState;
  try {
    state = checked(draft);
  } catch (error) {
    if (!(error instanceof RangeError)) throw error;
    // The operator sees only the configuration, which may be within the limits by itself.
    const { length } = before.registered;
    const undrained = { ...draft, otherTags: withoutDrainTags(otherTags) };
    const note = isAccepted(() => checked(undrained))
      ? "This includes the member's drains: end them, or drain again with a shorter reason"
      : length > 0 && `This includes ${length} registered instances: 'serf services' lists them`;
    if (note === false) throw error;
    throw new RangeError(`${error.message}. ${note}`, { cause: error });
  }
  const warnings = discardWarnings(before, otherTags);
  const hidden = [
    ...shadowingWarnings(state.configured, state.registered),
    ...displacedWarnings(state.configured, state.announced),
  ];
  const notes = [...hidden, ...warnings].map((text): MemberNote => ({
    topic: "setup",
    level: "WARN",
    text,
  }));
  return { state, warnings, notes };
}

function isAccepted(change: () => MemberState): boolean {
  try {
    change();
    return true;
  } catch (error) {
    if (error instanceof RangeError) return false;
    throw error;
  }
}

function applyElapsedTime(before: MemberState, given: DeriveContext): Step {
  const { now } = given;
  const draft = withoutExpiredDrains(before, now);
  const removed = before.instances
    .filter(({ checks }) => checks.some((check) => removalMs(check) <= now.monotonicMs))
    .map(({ definition }) => definition);
  if (removed.length === 0) return { state: deriveState(before, draft, given) };
  const notes = removed.map(({ fields }): MemberNote => {
    const text = `Removing ${quoteIfNeeded(fields.id)}: critical for longer than its deregister_critical_service_after`;
    return { topic: "services", level: "WARN", text };
  });
  const rest = removed.reduce(withoutRegistered, draft);
  const staying = before.instances
    .map(({ definition }) => definition)
    .filter((each) => !removed.includes(each));
  const without = (expired: MemberState["expired"]): Step => {
    return { state: deriveState(before, { ...rest, expired }, given), notes };
  };
  try {
    return without([
      ...before.expired,
      ...before.configured.filter((each) => removed.includes(each)),
    ]);
  } catch (error) {
    if (!(error instanceof RangeError)) throw error;
    // A configured instance would get its place back, and there is no room for it.
    return without(before.configured.filter((each) => !staying.includes(each)));
  }
}

function faultsOf(error: unknown): readonly MemberFault[] {
  if (error instanceof ServiceError) return [{ code: error.code, message: error.message }];
  if (error instanceof RangeError) return [{ code: "refused", message: error.message }];
  if (!(error instanceof AggregateError)) throw error;
  return error.errors.map(({ message, entry }: ServiceEntryError) => ({
    code: "refused",
    message,
    entry,
  }));
}
