/**
 * All that a member has to announce, as one value that never changes: its instances with the results
 * of their checks, its drains, and its other tags. `apply-change.ts` makes the next one.
 */
import { encodeName } from "@x/swim/wire/internal";
import type { HashedDocument } from "../announcement/document-query.ts";
import { encodeDocument } from "../announcement/service-document.ts";
import type { InstanceDefinition } from "../definitions/instance-definition.ts";
import type { LoneCheck } from "../definitions/lone-check.ts";
import { findById } from "../instance/instance-names.ts";
import type { InstanceFields } from "../instance/instance.ts";
import type { Tags } from "../instance/service-tags.ts";
import { cutOutput } from "../instance/texts.ts";
import type { CheckStatus } from "./check-status.ts";
import { type CheckedInstance, heldUntilMs, instanceDeadlineMs } from "./checked-instance.ts";
import type { Now } from "./now.ts";
import { NOTHING_SAVED, type SavedServices } from "./saved-services.ts";
import type { Drain, OwnCheck, OwnInstance } from "./service-calls.ts";

/** How much of a check's id and name a list has. Of its notes it has as much as of an output. */
const LISTED_NAME_BYTES = 256;

/** What stays the same during a member's life. */
export interface MemberSettings {
  /** `documentHash` of `@x/services/node`. */
  readonly hash: (bytes: Uint8Array) => string;
  /** The version of Serf's protocol. Default: one that has tags. */
  readonly protocol?: number | undefined;
  /**
   * What a restart keeps. `drains`: these and `saved`. `tags`: all other tags too, and a reload
   * leaves them as they are. Default `nothing`.
   */
  readonly keeps?: "nothing" | "drains" | "tags" | undefined;
}

/** The state of a member's services. A part that a change leaves alone stays the same object. */
export interface MemberState {
  readonly settings: MemberSettings;
  /** Where a check finds an instance that has no address of its own. */
  readonly host: string;
  readonly configuredTags: Tags;
  readonly configured: readonly InstanceDefinition[];
  /** Each takes the place of a configured one with the same id. */
  readonly registered: readonly InstanceDefinition[];
  /** Those of the program in which the member runs. Each takes the place of any other with its id. */
  readonly announced: readonly InstanceDefinition[];
  /** The checks that stand by themselves in the configuration. */
  readonly configuredChecks: readonly LoneCheck[];
  /** Those that were registered by themselves, or kept from an earlier registration of their instance. */
  readonly registeredChecks: readonly LoneCheck[];
  /** The ids of the registered instances that keep the checks of the configured one in their place. */
  readonly heirs: readonly string[];
  /** The configured ones that their checks have removed. They are back after a reload. */
  readonly expired: readonly InstanceDefinition[];
  /** The member's tags without those of its instances. Drains of the member and of names are here. */
  readonly otherTags: Tags;
  /** Those in `otherTags`, with their times and accounts, and those of single instances. */
  readonly drains: readonly Drain[];
  /** In the order of the document. */
  readonly instances: readonly CheckedInstance[];
  /** The checks of the member itself. They count for all its instances. */
  readonly memberChecks: readonly CheckStatus[];

  /** All tags that the member should have now. */
  readonly tags: Tags;
  /** What it answers to readers. */
  readonly document: HashedDocument;
  /** What its next start needs. */
  readonly saved: SavedServices;
}

/** The state before the change `start`. */
export function emptyMember(settings: MemberSettings): MemberState {
  return {
    settings,
    host: "127.0.0.1",
    configuredTags: {},
    configured: [],
    registered: [],
    announced: [],
    configuredChecks: [],
    registeredChecks: [],
    heirs: [],
    expired: [],
    otherTags: {},
    drains: [],
    instances: [],
    memberChecks: [],
    tags: {},
    // A member without instances names no document.
    document: { hash: "", bytes: encodeDocument([]) },
    saved: NOTHING_SAVED,
  };
}

/** How long until the change `time` is due, in milliseconds; `Infinity` if never. */
export function waitMsOf({ instances, memberChecks, drains }: MemberState, now: Now): number {
  const waitsMs = [
    ...instances.map((instance) => instanceDeadlineMs(instance) - now.monotonicMs),
    ...memberChecks.map(({ reportDueMs }) => reportDueMs - now.monotonicMs),
    ...drains.map(({ untilMs = Infinity }) => untilMs - now.unixMs),
  ];
  return Math.max(0, Math.min(...waitsMs));
}

/** The checks of all instances and of the member. The caller runs those that are not of the kind `ttl`. */
export function checksOf({ instances, memberChecks }: MemberState): readonly CheckStatus[] {
  return [...instances.flatMap(({ checks }) => checks), ...memberChecks];
}

/** The fields of all instances. */
export function fieldsOf({ instances }: Pick<MemberState, "instances">): readonly InstanceFields[] {
  return instances.map(({ definition }) => definition.fields);
}

/** The instance that a caller means by this id. */
export function findInstance(state: MemberState, id: string): CheckedInstance | undefined {
  const fields = findById(fieldsOf(state), id);
  return state.instances.find(({ definition }) => definition.fields === fields);
}

/** What to announce when nothing checks the instances any more. */
export function allCritical(state: MemberState): MemberState {
  return { ...state, instances: state.instances.map((each) => ({ ...each, state: "critical" })) };
}

/** The instances without the settings of their checks, which may hold secrets. */
export function listInstances(state: MemberState, now: Now): readonly OwnInstance[] {
  return state.instances.map((instance) => ({
    ...instance.definition.fields,
    state: instance.state,
    isRegistered: state.registered.includes(instance.definition),
    heldUntilMs: heldUntilMs(instance, now),
    checks: listChecks(state, instance.checks),
  }));
}

/**
 * Checks without their settings. Long texts are cut, since readers repeat the member's checks for each
 * of its instances.
 */
export function listChecks(
  { settings }: MemberState,
  checks: readonly CheckStatus[],
): readonly OwnCheck[] {
  return checks.map(({ definition: { id, name, notes, kind }, state, output }) => {
    const start = cutOutput(id, LISTED_NAME_BYTES);
    return {
      // Two ids may begin alike.
      id: start === id ? id : `${start}~${settings.hash(encodeName(id))}`,
      name: cutOutput(name, LISTED_NAME_BYTES),
      notes: cutOutput(notes),
      kind,
      state,
      output,
    };
  });
}
