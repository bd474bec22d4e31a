/**
 * All that a member has to announce, as one value that never changes: its instances with the results
 * of their checks, its drains, and its other tags. `apply-change.ts` makes the next one.
 */
import { encodeName } from "@x/swim/wire/internal";
import type { HashedDocument } from "../announcement/document-query.ts";
import { encodeDocument } from "../announcement/service-document.ts";
import type { InstanceDefinition } from "../definitions/instance-definition.ts";
import type { LoneCheck } from "../definitions/lone-check-definition.ts";
import { findById } from "../instance/instance-names.ts";
import type { InstanceFields } from "../instance/instance.ts";
import type { Tags } from "../instance/service-tags.ts";
import { truncateOutput } from "../instance/strings.ts";
import type { CheckStatus } from "./check-status.ts";
import { type CheckedInstance, heldUntilMs, instanceDeadlineMs } from "./checked-instance.ts";
import type { Now } from "./now.ts";
import { NOTHING_SAVED, type SavedServices } from "./saved-services.ts";
import type { Drain, OwnCheck, OwnInstance } from "./service-calls-api.ts";

/** How much of a check's id and name a list has. Of its notes it has as much as of an output. */
const LISTED_NAME_BYTES = 256;

/** What stays the same during a member's life. */
export interface MemberSettings {
  /** The hash function for service documents. Pass `documentHash` from `@x/services/node`. */
  readonly hash: (bytes: Uint8Array) => string;
  /** The Serf protocol version. Default: a version that supports tags. */
  readonly protocol?: number | undefined;
  /**
   * Which state persists across restarts. With `drains`, the member's drains and the `saved` field
   * of its state persist. With `tags`, all other tags persist too, and a reload does not change
   * them. Default `nothing`.
   */
  readonly keeps?: "nothing" | "drains" | "tags" | undefined;
}

/** The state of a member's services. A part that a change leaves alone stays the same object. */
export interface MemberState {
  readonly settings: MemberSettings;
  /** The host that health checks use for an instance without its own address. */
  readonly host: string;
  readonly configuredTags: Tags;
  readonly configured: readonly InstanceDefinition[];
  /** Registered instances, each of which overrides a configured instance with the same ID. */
  readonly registered: readonly InstanceDefinition[];
  /**
   * Instances announced by the embedding application, each of which overrides any other instance
   * with the same ID.
   */
  readonly announced: readonly InstanceDefinition[];
  /** The standalone health checks in the configuration. */
  readonly configuredChecks: readonly LoneCheck[];
  /**
   * Health checks that were registered standalone, or kept from an earlier registration of their
   * instance.
   */
  readonly registeredChecks: readonly LoneCheck[];
  /**
   * The IDs of registered instances that inherit the health checks of the configured instance that
   * they override.
   */
  readonly heirs: readonly string[];
  /** Configured instances that were deregistered by their health checks. A reload restores them. */
  readonly expired: readonly InstanceDefinition[];
  /**
   * The member's tags, excluding instance tags. They include member-wide and service-wide drains.
   */
  readonly otherTags: Tags;
  /**
   * The drains in `otherTags` with their times and users, plus the drains of individual instances.
   */
  readonly drains: readonly Drain[];
  /** In the order of the document. */
  readonly instances: readonly CheckedInstance[];
  /** Member-level health checks, which apply to all of the member's instances. */
  readonly memberChecks: readonly CheckStatus[];

  /** All tags that the member should have now. */
  readonly tags: Tags;
  /** The service document that the member serves to consumers. */
  readonly document: HashedDocument;
  /** The state to persist for the next start. */
  readonly saved: SavedServices;
}

/** Returns the initial state, before the `start` change is applied. */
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

/**
 * Returns the milliseconds until the next `time` change is due, or `Infinity` if none is scheduled.
 */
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
    const start = truncateOutput(id, LISTED_NAME_BYTES);
    return {
      // Two ids may begin alike.
      id: start === id ? id : `${start}~${settings.hash(encodeName(id))}`,
      name: truncateOutput(name, LISTED_NAME_BYTES),
      notes: truncateOutput(notes),
      kind,
      state,
      output,
    };
  });
}
