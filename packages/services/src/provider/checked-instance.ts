/** Derives the state of a local instance from its health checks and flap damping. */
import { withDefaultAddress, type CheckDefinition } from "../definitions/check-definition.ts";
import type { InstanceDefinition } from "../definitions/instance-definition.ts";
import { quoteIfNeeded } from "../instance/instance-names.ts";
import type { InstanceFields } from "../instance/instance.ts";
import { truncateOutput, isStandbyOutput, formatTimestamp } from "../instance/strings.ts";
import { worstState } from "./check-thresholds.ts";
import {
  checkAt,
  checkDeadlineMs,
  type CheckResult,
  type CheckStatus,
  inState,
  isPending,
  lacksResult,
  newCheck,
  redeclaredCheck,
  removalMs,
  type TtlReport,
  withRestartedTimer,
  withResult,
} from "./check-status.ts";
import { type FlapHold, holdAfterChange, holdAt, NO_HOLD } from "./flap-damping.ts";
import type { Now } from "./now.ts";
import type { OwnInstance } from "./service-calls-api.ts";

/**
 * The minimum interval between an instance's changes to the state `held`. Under flap damping, an
 * instance alternates between `held` while its checks pass and `critical` while they fail. Each
 * change is gossiped, so a flapping instance could flood the cluster. To prevent this, changes to
 * `held` are delayed. Changes to `critical` always apply immediately.
 */
const HELD_UPDATE_INTERVAL_MS = 2_000;

/** The runtime state of a local instance. Times are monotonic milliseconds. */
export interface CheckedInstance {
  readonly definition: InstanceDefinition;
  /** The definitions of the instance's checks, both inline and standalone. */
  readonly declared: readonly CheckDefinition[];
  readonly checks: readonly CheckStatus[];
  /** The member-level checks from which `state` was last derived. */
  readonly memberChecks: readonly CheckStatus[];
  /** The state derived from health checks and flap damping, ignoring drains. */
  readonly state: OwnInstance["state"];
  /**
   * Whether the instance is withheld from the cluster until its checks have a first result. Its
   * `state` is `standby` in the meantime.
   */
  readonly isPending?: boolean;
  readonly hold: FlapHold;
  /**
   * Whether the instance's native-format checks were all non-critical when its state was last
   * derived. Member-level checks and checks in Consul's format are ignored. A switch between `true`
   * and `false` counts as a flap. `undefined` means that there is no earlier value to compare with.
   */
  readonly wasUsable: boolean | undefined;
  /**
   * The earliest time at which the state may change to `held` again. This rate-limits the gossip
   * that a flapping instance causes.
   */
  readonly heldNewsMs: number;
}

/** The context needed to initialise new health checks. */
export interface CheckStart {
  /** The host that health checks use for an instance without its own address. */
  readonly host: string;
  readonly isRegistration: boolean;
  /** The IDs of the checks that a registration contains, without those that it only retains. */
  readonly registeredCheckIds?: ReadonlySet<string>;
  /** The first results of new checks, indexed by check key. */
  readonly firstResults: ReadonlyMap<string, CheckResult> | undefined;
  /** See `MemberConfig.pendingUntilMs`. */
  readonly pendingUntilMs?: number | undefined;
  /** Looks up the last heartbeat that was persisted before a restart. */
  readonly savedReport: (instanceId: string, checkId: string) => TtlReport | undefined;
  readonly now: Now;
}

/** The instance that a check belongs to. An empty ID means the member itself. */
type CheckOwner = Pick<InstanceFields, "id"> & Partial<Pick<InstanceFields, "ownAddress" | "port">>;

/** The checks that an instance or the member declares. */
interface DeclaredChecks {
  readonly owner: CheckOwner;
  readonly declared: readonly CheckDefinition[];
  /**
   * The checks whose worst state a new check takes until its first result. `undefined` if the
   * cluster knows no instance that the checks apply to.
   */
  readonly inherited: readonly CheckStatus[] | undefined;
}

/** Builds the check states of an instance or of the member. Unchanged checks keep their state. */
export function defineChecks(
  { owner, declared, inherited }: DeclaredChecks,
  before: readonly CheckStatus[],
  { host, registeredCheckIds, firstResults, pendingUntilMs, savedReport, now }: CheckStart,
): readonly CheckStatus[] {
  return declared.map((given) => {
    const definition = withDefaultAddress(given, owner.ownAddress ?? host, owner.port);
    const key = JSON.stringify([owner.id, definition]);
    const old = before.find((each) => each.definition.id === given.id);
    const isRegistered = registeredCheckIds?.has(given.id) === true;
    const kept = old && redeclaredCheck(old, { key, definition }, { isRegistered, now });
    const current =
      kept ?? newCheck({ key, definition }, old?.report ?? savedReport(owner.id, given.id), now);
    const check = isRegistered ? withRestartedTimer(current, now) : current;
    const result = old?.key === key ? undefined : firstResults?.get(key);
    const latest = result === undefined ? check : withResult(check, result, now);
    const hasState = kept !== undefined || !lacksResult(latest);
    if (hasState || pendingUntilMs === undefined) return latest;
    const pending = { ...latest, pendingUntilMs, criticalSinceMs: Infinity };
    if (inherited === undefined) return pending;
    // Take the output too, because it distinguishes a standby from a critical instance.
    const [{ state, output } = { ...latest, state: "passing" as const }] = worstChecks(inherited);
    return { ...pending, state, output };
  });
}

/**
 * Whether two definitions have the same ID, address and port. Only then does the health of the
 * first say anything about the second.
 */
export function isSameEndpoint(first: CheckOwner, second: CheckOwner): boolean {
  return (
    first.id === second.id && first.ownAddress === second.ownAddress && first.port === second.port
  );
}

/** Creates or updates an instance from its definition. Call `deriveStateFromChecks` next. */
export function defineInstance(
  { definition, declared }: Pick<CheckedInstance, "definition" | "declared">,
  before: CheckedInstance | undefined,
  start: CheckStart,
): CheckedInstance {
  const isInPlace =
    before !== undefined && isSameEndpoint(before.definition.fields, definition.fields);
  const inherits = isInPlace && before.isPending !== true;
  const inherited = inherits ? [...before.checks, ...before.memberChecks] : undefined;
  // A check without a result may have inherited its state, which must not move to a new endpoint.
  const earlier = (before?.checks ?? []).filter((check) => isInPlace || !mayInherit(check));
  const defined = defineChecks({ owner: definition.fields, declared, inherited }, earlier, start);
  const checks =
    start.isRegistration && inherits ? inheritCheckStates(defined, earlier, start.now) : defined;
  const next = { definition, declared, checks, isPending: !inherits };
  // Keep the instance's flap damping state if at least one of its checks is unchanged. Otherwise,
  // start again as a new instance.
  const isContinued = checks.some(({ key }) => before?.checks.some((each) => each.key === key));
  if (before !== undefined && isContinued) return { ...before, ...next };
  const flapHistory = { hold: NO_HOLD, wasUsable: undefined, heldNewsMs: -Infinity };
  const { state = "critical" } = before ?? {};
  return { ...next, memberChecks: [], state, ...flapHistory };
}

/**
 * Sets the initial state of a re-registered instance's new checks, so that a healthy instance keeps
 * its traffic. Until a new check has its first result, it takes the worst state among the
 * instance's previous checks.
 */
function inheritCheckStates(
  checks: readonly CheckStatus[],
  earlier: readonly CheckStatus[],
  now: Now,
): readonly CheckStatus[] {
  const state = worstState(earlier.map((each) => each.state));
  return checks.map((check) => (mayInherit(check) ? inState(check, state, now) : check));
}

/** Checks in Consul's format follow Consul's rule instead: see `redeclaredCheck`. */
function mayInherit(check: CheckStatus): boolean {
  return check.definition.form === "own" && lacksResult(check);
}

/** Recomputes an instance's state from its health checks, and applies flap damping. */
export function deriveStateFromChecks(
  instance: CheckedInstance,
  context: Pick<CheckedInstance, "memberChecks"> & {
    readonly isDrained: boolean;
    readonly now: Now;
  },
): CheckedInstance {
  const { memberChecks, isDrained, now } = context;
  const nowMs = now.monotonicMs;
  const checks = instance.checks.map((check) => checkAt(check, now));
  if (checks.some(isPending) || memberChecks.some(isPending)) {
    // Without all results, an instance can lose traffic but not gain it.
    const state = instance.isPending ? "standby" : instance.state;
    if (state === "standby" || state === "critical")
      return { ...instance, checks, memberChecks, state, hold: holdAt(instance.hold, nowMs) };
  }
  const worst = worstChecks([...checks, ...memberChecks]);
  const checked = worst[0]?.state ?? "passing";
  // Checks defined in Consul's format do not count towards flapping, because Consul has no flap
  // damping. The form `own` is this project's native format.
  const isUsable = !checks.some(
    (each) => each.state === "critical" && each.definition.form === "own",
  );
  // State changes during a drain do not count as flaps. A drained service is expected to restart,
  // and it receives traffic only as a last resort.
  const hasFlapped = instance.wasUsable === !isUsable && !isDrained;
  const updatedHold = hasFlapped ? holdAfterChange(instance.hold, nowMs) : instance.hold;
  const hold = instance.definition.form === "own" ? holdAt(updatedHold, nowMs) : NO_HOLD;
  const next = { ...instance, checks, memberChecks, hold, wasUsable: isUsable, isPending: false };
  if (checked === "critical") {
    const isStandby = worst.every(({ output }) => isStandbyOutput(output));
    return { ...next, state: isStandby ? "standby" : "critical" };
  }
  if (hold.releaseMs === undefined) return { ...next, state: checked };
  if (instance.state === "held" || nowMs < instance.heldNewsMs) return next;
  return { ...next, state: "held", heldNewsMs: nowMs + HELD_UPDATE_INTERVAL_MS };
}

/** Returns when the instance's next timer expires, or `Infinity` if it has no timer. */
export function instanceDeadlineMs(instance: CheckedInstance): number {
  const { checks, memberChecks, hold, state, heldNewsMs } = instance;
  const hasPendingUpdate =
    hold.releaseMs !== undefined &&
    state !== "held" &&
    [...checks, ...memberChecks].every((check) => check.state !== "critical" && !isPending(check));
  return Math.min(
    hold.releaseMs ?? Infinity,
    hasPendingUpdate ? heldNewsMs : Infinity,
    ...checks.map((check) => Math.min(checkDeadlineMs(check), removalMs(check))),
  );
}

/**
 * Returns when flap damping will release the instance if it stays stable, in Unix milliseconds, or
 * `undefined` if the instance is not held.
 */
export function heldUntilMs(
  { hold: { releaseMs } }: CheckedInstance,
  now: Now,
): number | undefined {
  return releaseMs && Math.round(now.unixMs + releaseMs - now.monotonicMs);
}

/**
 * Returns the earliest time at which a non-passing check entered its state, in Unix milliseconds,
 * or `undefined` if all checks pass.
 */
export function unhealthySinceMs({ checks, memberChecks }: CheckedInstance): number | undefined {
  const times = [...checks, ...memberChecks].flatMap((each) =>
    each.state === "passing" ? [] : each.sinceMs,
  );
  return times.length === 0 ? undefined : Math.min(...times);
}

/** Combines the latest output of the instance's worst checks into one message. */
export function outputOf(instance: CheckedInstance, now: Now): string {
  const { checks, memberChecks } = instance;
  const all = [...checks, ...memberChecks];
  const outputs = (instance.isPending ? all.filter(isPending) : worstChecks(all)).map((check) =>
    checks.includes(check)
      ? check.output
      : `the member's check ${quoteIfNeeded(truncateOutput(check.definition.id))}: ${check.output}`,
  );
  const output = outputs.length === 0 ? "it has no check" : outputs.join("; ");
  const until = formatTimestamp(heldUntilMs(instance, now))?.replace(/\.\d+/, "");
  if (until === undefined) return truncateOutput(output);
  const last = output === "" ? "" : `; last result: ${output}`;
  return truncateOutput(`held until ${until} because it is flapping${last}`);
}

function worstChecks(checks: readonly CheckStatus[]): readonly CheckStatus[] {
  const worst = worstState(checks.map(({ state }) => state));
  return checks.filter(({ state }) => state === worst);
}
