/** One instance of the own member: its checks, and the state that follows from them. */
import { withDefaultAddress, type CheckDefinition } from "../definitions/check-definition.ts";
import type { InstanceDefinition } from "../definitions/instance-definition.ts";
import { quoteIfNeeded } from "../instance/instance-names.ts";
import type { InstanceFields } from "../instance/instance.ts";
import { truncateOutput, isStandbyOutput, formatTimestamp } from "../instance/strings.ts";
import { worstState } from "./check-thresholds.ts";
import {
  checkAt,
  type CheckResult,
  type CheckStatus,
  inState,
  newCheck,
  redeclaredCheck,
  removalMs,
  type TtlReport,
  withResult,
} from "./check-status.ts";
import { type FlapHold, holdAfterChange, holdAt, NO_HOLD } from "./flap-damping.ts";
import type { Now } from "./now.ts";
import type { OwnInstance } from "./service-calls-api.ts";

/**
 * Others learn at once that a held instance fails, but only this often that it passes again. So an
 * instance that flaps very fast cannot flood the cluster.
 */
const HELD_UPDATE_INTERVAL_MS = 2_000;

/** An instance with all that its member knows of it. Times are monotonic. */
export interface CheckedInstance {
  readonly definition: InstanceDefinition;
  /** Its checks as they are declared: those of its definition, and those that stand by themselves. */
  readonly declared: readonly CheckDefinition[];
  readonly checks: readonly CheckStatus[];
  /** The checks of the member, as they were when its state was last decided. */
  readonly memberChecks: readonly CheckStatus[];
  /** The state derived from health checks and flap damping, ignoring drains. */
  readonly state: OwnInstance["state"];
  readonly hold: FlapHold;
  /** Whether its checks in our form passed or warned; `undefined` if the next result is no change. */
  readonly wasUsable: boolean | undefined;
  /** From when on it may be announced as held again. */
  readonly heldNewsMs: number;
}

/** Where new checks start from. */
export interface CheckStart {
  /** The host that health checks use for an instance without its own address. */
  readonly host: string;
  readonly isRegistration: boolean;
  /** By the keys of checks. */
  readonly firstResults: ReadonlyMap<string, CheckResult> | undefined;
  /** The last report from before a restart. */
  readonly savedReport: (instanceId: string, checkId: string) => TtlReport | undefined;
  readonly now: Now;
}

/** What checks belong to: an instance, or the member with an empty id. */
export type CheckOwner = Pick<InstanceFields, "id"> &
  Partial<Pick<InstanceFields, "ownAddress" | "port">>;

/** The checks of one owner. A check that has not changed keeps its state. */
export function defineChecks(
  {
    owner,
    declared,
  }: { readonly owner: CheckOwner; readonly declared: readonly CheckDefinition[] },
  before: readonly CheckStatus[],
  { host, isRegistration, firstResults, savedReport, now }: CheckStart,
): readonly CheckStatus[] {
  return declared.map((given) => {
    const definition = withDefaultAddress(given, owner.ownAddress ?? host, owner.port);
    const key = JSON.stringify([owner.id, definition]);
    const old = before.find((each) => each.definition.id === given.id);
    const check =
      (old && redeclaredCheck(old, { key, definition }, { isRegistration, now })) ??
      newCheck({ key, definition }, old?.report ?? savedReport(owner.id, given.id), now);
    const result = old?.key === key ? undefined : firstResults?.get(key);
    return result === undefined ? check : withResult(check, result, now);
  });
}

/** The instance for a definition. Call `followChecks` next. */
export function defineInstance(
  { definition, declared }: Pick<CheckedInstance, "definition" | "declared">,
  before: CheckedInstance | undefined,
  start: CheckStart,
): CheckedInstance {
  const defined = defineChecks({ owner: definition.fields, declared }, before?.checks ?? [], start);
  const isInPlace =
    start.isRegistration &&
    before !== undefined &&
    before.definition.fields.ownAddress === definition.fields.ownAddress &&
    before.definition.fields.port === definition.fields.port;
  const checks = isInPlace ? inheritCheckStates(defined, before.checks, start.now) : defined;
  // With other checks than before, the past no longer counts towards a hold.
  const isContinued = checks.some(({ key }) => before?.checks.some((each) => each.key === key));
  if (before !== undefined && isContinued) return { ...before, definition, declared, checks };
  const past = { hold: NO_HOLD, wasUsable: undefined, heldNewsMs: -Infinity };
  return { definition, declared, checks, memberChecks: [], state: "critical", ...past };
}

/**
 * A registration applies before its new checks have run. So that it disturbs no healthy server, they
 * have the state of the earlier ones until then. Consul's form has Consul's rule.
 */
function inheritCheckStates(
  checks: readonly CheckStatus[],
  earlier: readonly CheckStatus[],
  now: Now,
): readonly CheckStatus[] {
  const state = worstState(earlier.map((each) => each.state));
  const isWaiting = ({ definition: { form, kind }, results }: CheckStatus): boolean =>
    form === "own" && kind !== "ttl" && results.length === 0;
  return checks.map((check) => (isWaiting(check) ? inState(check, state, now) : check));
}

/** The instance with the state that its checks give it now. */
export function deriveStateFromChecks(
  instance: CheckedInstance,
  around: Pick<CheckedInstance, "memberChecks"> & {
    readonly isDrained: boolean;
    readonly now: Now;
  },
): CheckedInstance {
  const { memberChecks, isDrained, now } = around;
  const nowMs = now.monotonicMs;
  const checks = instance.checks.map((check) => checkAt(check, now));
  const worst = worstChecks([...checks, ...memberChecks]);
  const checked = worst[0]?.state ?? "passing";
  // Consul has no hold, so nothing in its form counts towards one.
  const isUsable = !checks.some(
    (each) => each.state === "critical" && each.definition.form === "own",
  );
  // A restart during a drain is what an operator should do, and disturbs nobody.
  const hasFlapped = instance.wasUsable === !isUsable && !isDrained;
  const counted = hasFlapped ? holdAfterChange(instance.hold, nowMs) : instance.hold;
  const hold = instance.definition.form === "own" ? holdAt(counted, nowMs) : NO_HOLD;
  const next = { ...instance, checks, memberChecks, hold, wasUsable: isUsable };
  if (checked === "critical") {
    const isStandby = worst.every(({ output }) => isStandbyOutput(output));
    return { ...next, state: isStandby ? "standby" : "critical" };
  }
  if (hold.releaseMs === undefined) return { ...next, state: checked };
  if (instance.state === "held" || nowMs < instance.heldNewsMs) return next;
  return { ...next, state: "held", heldNewsMs: nowMs + HELD_UPDATE_INTERVAL_MS };
}

/** When time alone changes the instance or removes it; `Infinity` if never. */
export function instanceDeadlineMs(instance: CheckedInstance): number {
  const { checks, memberChecks, hold, state, heldNewsMs } = instance;
  const hasNews =
    hold.releaseMs !== undefined &&
    state !== "held" &&
    [...checks, ...memberChecks].every((check) => check.state !== "critical");
  return Math.min(
    hold.releaseMs ?? Infinity,
    hasNews ? heldNewsMs : Infinity,
    ...checks.map((check) => Math.min(check.reportDueMs, removalMs(check))),
  );
}

/** When its hold ends if it stays stable, in Unix milliseconds; `undefined` if it is not held. */
export function heldUntilMs(
  { hold: { releaseMs } }: CheckedInstance,
  now: Now,
): number | undefined {
  return releaseMs && Math.round(now.unixMs + releaseMs - now.monotonicMs);
}

/** Since when a check has not passed, in Unix milliseconds; `undefined` if all pass. */
export function unhealthySinceMs({ checks, memberChecks }: CheckedInstance): number | undefined {
  const times = [...checks, ...memberChecks].flatMap((each) =>
    each.state === "passing" ? [] : each.sinceMs,
  );
  return times.length === 0 ? undefined : Math.min(...times);
}

/** What the checks in the worst state have said last. */
export function outputOf(instance: CheckedInstance, now: Now): string {
  const { checks, memberChecks } = instance;
  const said = worstChecks([...checks, ...memberChecks]).map((check) =>
    checks.includes(check)
      ? check.output
      : `the member's check ${quoteIfNeeded(truncateOutput(check.definition.id))}: ${check.output}`,
  );
  const output = said.length === 0 ? "it has no check" : said.join("; ");
  const until = formatTimestamp(heldUntilMs(instance, now))?.replace(/\.\d+/, "");
  if (until === undefined) return truncateOutput(output);
  const last = output === "" ? "" : `; last result: ${output}`;
  return truncateOutput(`held until ${until} because it is flapping${last}`);
}

function worstChecks(checks: readonly CheckStatus[]): readonly CheckStatus[] {
  const worst = worstState(checks.map(({ state }) => state));
  return checks.filter(({ state }) => state === worst);
}
