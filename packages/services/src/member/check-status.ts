/** What is known of one check: its results or reports so far, and the state that follows. */
import { exactDuration } from "@x/swim/words/internal";
import type { CheckDefinition } from "../definitions/check-definition.ts";
import type { CheckState } from "../instance/service-tags.ts";
import { truncateOutput, isStandbyOutput } from "../instance/strings.ts";
import { judge, type Judgement } from "./check-thresholds.ts";
import type { Now } from "./now.ts";

/** The output of a `ttl` check to which no program has said anything. */
const NO_REPORT = "no report yet";

/** What one run of a check has found. */
export interface CheckResult {
  /** `undefined` if the run was not possible for a reason that says nothing of the service. */
  readonly state: CheckState | undefined;
  /** For people. Only the first 512 bytes are kept. */
  readonly output: string;
}

/** What a program has said to a `ttl` check. It becomes critical when it expires. */
export interface TtlReport {
  readonly state: CheckState;
  readonly output: string;
  /** Unix milliseconds. */
  readonly timeMs: number;
}

/**
 * Persisted for a TTL check that has no heartbeat, so that a restart does not apply its `status`.
 * Older agents read it as an expired heartbeat.
 */
export const NO_HEARTBEAT: TtlReport = { state: "critical", output: NO_REPORT, timeMs: 0 };

/** One check of an instance. */
export interface CheckStatus extends Judgement {
  /** Stays the same while the check, its instance's id and the checked address do. */
  readonly key: string;
  /** With the address that it checks. */
  readonly definition: CheckDefinition;
  readonly output: string;
  /** Since when it has this state, in Unix milliseconds. */
  readonly sinceMs: number;
  /** When the last result first differed from the one before, in Unix milliseconds. */
  readonly resultSinceMs: number;
  /** Since when it is critical, in monotonic milliseconds; `Infinity` if it is not. */
  readonly criticalSinceMs: number;
  readonly report: TtlReport | undefined;
  /** When a `ttl` check needs its next report, in monotonic milliseconds; `Infinity` if never. */
  readonly reportDueMs: number;
}

/**
 * The `status` of a `ttl` check counts as its first report, and never as a later one: a restart would
 * otherwise make a dead service pass.
 *
 * @param earlier - the last report before a restart or a change of the check.
 */
export function newCheck(
  { key, definition }: Pick<CheckStatus, "key" | "definition">,
  earlier: TtlReport | undefined,
  now: Now,
): CheckStatus {
  const state = definition.firstState;
  const check: CheckStatus = {
    key,
    definition,
    state,
    results: [],
    output: "the first check has not finished yet",
    sinceMs: now.unixMs,
    resultSinceMs: now.unixMs,
    criticalSinceMs: state === "critical" ? now.monotonicMs : Infinity,
    report: undefined,
    reportDueMs: Infinity,
  };
  if (definition.kind !== "ttl") return check;
  if (earlier?.timeMs === NO_HEARTBEAT.timeMs && earlier.state === NO_HEARTBEAT.state)
    return { ...inState(check, "critical", now), output: NO_REPORT };
  if (earlier !== undefined) return checkAt(withReport(check, earlier, now), now);
  if (state === "critical") return { ...check, output: NO_REPORT };
  return withReport(check, { state, output: NO_REPORT, timeMs: now.unixMs }, now);
}

/**
 * The check that was declared again with the same id. In Consul's form it keeps its state although
 * its settings change, and a registration gives it the whole time for its next report.
 *
 * @returns `undefined` if it starts anew.
 */
export function redeclaredCheck(
  old: CheckStatus,
  { key, definition }: Pick<CheckStatus, "key" | "definition">,
  { isRegistration, now }: { readonly isRegistration: boolean; readonly now: Now },
): CheckStatus | undefined {
  const same = old.key === key ? { ...old, definition } : undefined;
  if (definition.form !== "consul" || definition.kind !== old.definition.kind) return same;
  if (definition.kind !== "ttl") return same ?? { ...old, key, definition, results: [] };
  // A check that the registration has not named is still the same object.
  if (!isRegistration || definition === old.definition) return same;
  const reportDueMs = old.reportDueMs === Infinity ? Infinity : now.monotonicMs + definition.ttlMs;
  return { ...old, key, definition, reportDueMs };
}

/** The check after one more run. */
export function withResult(check: CheckStatus, result: CheckResult, now: Now): CheckStatus {
  const output = truncateOutput(result.output);
  if (result.state === undefined) return { ...check, output };
  // A standby is critical on purpose, so its failure begins only when it stops saying that.
  const isOtherRole = isStandbyOutput(output) !== isStandbyOutput(check.output);
  const isOther = isOtherRole || result.state !== check.results.at(-1);
  const resultSinceMs = isOther ? now.unixMs : check.resultSinceMs;
  const { state, results } = judge(check, result.state, check.definition);
  const sinceMs = isOtherRole || state !== check.state ? resultSinceMs : check.sinceMs;
  return { ...inState(check, state, now), results, output, resultSinceMs, sinceMs };
}

/** A report counts at once. */
export function withReport(check: CheckStatus, given: TtlReport, now: Now): CheckStatus {
  const report = { state: given.state, output: truncateOutput(given.output), timeMs: given.timeMs };
  // The clock may have been set back.
  const ageMs = Math.max(0, now.unixMs - report.timeMs);
  const reportDueMs = now.monotonicMs + ttlOf(check) - ageMs;
  return { ...inState(check, report.state, now), output: report.output, report, reportDueMs };
}

/** A `ttl` check is critical when its report is overdue. */
export function checkAt(check: CheckStatus, now: Now): CheckStatus {
  if (now.monotonicMs < check.reportDueMs) return check;
  const said = check.report?.output ?? "";
  const last = said === "" || said === NO_REPORT ? "" : `; last output: ${said}`;
  const output = truncateOutput(`no report within ${exactDuration(ttlOf(check))}${last}`);
  // Neither a longer `ttl` nor a clock that was set back may make it count again.
  const report = check.report && { ...check.report, state: "critical" as const };
  return { ...inState(check, "critical", now), output, report, reportDueMs: Infinity };
}

/** When the check removes its instance, in monotonic milliseconds; `Infinity` if never. */
export function removalMs({ criticalSinceMs, definition }: CheckStatus): number {
  return criticalSinceMs + (definition.deregisterAfterMs ?? Infinity);
}

/** The check in this state, whatever its results are. */
export function inState(check: CheckStatus, state: CheckState, now: Now): CheckStatus {
  if (state === check.state) return check;
  const criticalSinceMs = state === "critical" ? now.monotonicMs : Infinity;
  return { ...check, state, sinceMs: now.unixMs, criticalSinceMs };
}

function ttlOf({ definition }: CheckStatus): number {
  return definition.kind === "ttl" ? definition.ttlMs : Infinity;
}
