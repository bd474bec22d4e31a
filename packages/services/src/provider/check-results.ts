/** Applies health check results and TTL heartbeats to the member's state. */
import { quoteIfNeeded } from "../instance/instance-names.ts";
import { isCheckState } from "../instance/service-tags.ts";
import { type CheckResult, type CheckStatus, withReport, withResult } from "./check-status.ts";
import { rejectProgramInstance } from "./merge-definitions.ts";
import { notFound } from "./drain-targets.ts";
import { NO_HOLD } from "./flap-damping.ts";
import { checksOf, fieldsOf, findInstance, type MemberState } from "./member-state.ts";
import type { Now } from "./now.ts";
import { type Heartbeat, ServiceError } from "./service-calls-api.ts";

/** The result of running a specific health check once. */
export interface CheckRun extends CheckResult {
  /** The `key` of the check's `CheckStatus`. Results with an unknown key are ignored. */
  readonly key: string;
  /**
   * Whether to treat this as the check's first result. Earlier results are discarded, so it
   * bypasses the `rise` and `fall` thresholds and does not count as a flap.
   */
  readonly isFirst?: boolean | undefined;
}

/** Applies a health check result. */
export function withCheckRun(state: MemberState, run: CheckRun, now: Now): MemberState {
  const check = checksOf(state).find(({ key }) => key === run.key);
  if (check === undefined) return state;
  const updated = withResult(run.isFirst ? { ...check, results: [] } : check, run, now);
  const next = withCheck(state, updated);
  if (run.isFirst !== true) return next;
  const instances = next.instances.map((instance) =>
    [...instance.checks, ...next.memberChecks].includes(updated)
      ? { ...instance, hold: NO_HOLD, wasUsable: undefined }
      : instance,
  );
  return { ...next, instances };
}

/**
 * Applies a heartbeat to a TTL check.
 *
 * @throws {ServiceError} with the code `not-found` or `refused`.
 */
export function withHeartbeat(state: MemberState, heartbeat: Heartbeat, now: Now): MemberState {
  const { state: reported = "passing", output = "" } = heartbeat;
  if (!isCheckState(reported)) {
    const text = `the state must be passing, warning or critical, got ${JSON.stringify(reported)}`;
    throw new ServiceError("refused", text);
  }
  const check = findTtlCheck(state, heartbeat);
  return withCheck(state, withReport(check, { state: reported, output, timeMs: now.unixMs }, now));
}

/** Replaces the check that has the same key. */
function withCheck(state: MemberState, check: CheckStatus): MemberState {
  const replaced = (checks: readonly CheckStatus[]): readonly CheckStatus[] => {
    const at = checks.findIndex(({ key }) => key === check.key);
    return at < 0 ? checks : checks.with(at, check);
  };
  const instances = state.instances.map((instance) => {
    const checks = replaced(instance.checks);
    return checks === instance.checks ? instance : { ...instance, checks };
  });
  return { ...state, instances, memberChecks: replaced(state.memberChecks) };
}

/**
 * Returns the check that a heartbeat reports to.
 *
 * @throws {ServiceError} with the code `not-found` or `refused`.
 */
export function findTtlCheck(state: MemberState, { id, check: checkId }: Heartbeat): CheckStatus {
  const instance = id === undefined ? undefined : findInstance(state, id);
  if (id !== undefined && instance === undefined) throw notFound("instance", id, fieldsOf(state));
  const checks = (instance?.checks ?? checksOf(state)).filter(
    ({ definition }) => definition.id === (checkId ?? (instance && definition.id)),
  );
  const name = quoteIfNeeded((checkId ?? id ?? "").slice(0, 200));
  if (checks.length === 0 && (checkId !== undefined || id === undefined)) {
    throw new ServiceError("not-found", `this member has no check ${name}`);
  }
  const [found, ...others] = checks.filter(({ definition }) => definition.kind === "ttl");
  if (found === undefined)
    throw new ServiceError("refused", `${name} has no TTL check to report to`);
  const owner = state.instances.find((each) => each.checks.includes(found));
  if (owner !== undefined) rejectProgramInstance(state, owner.definition.fields.id);
  if (others.length === 0) return found;
  const ids = [found, ...others].map(({ definition }) => quoteIfNeeded(definition.id)).join(", ");
  throw new ServiceError("refused", `${name} has several TTL checks: specify one of ${ids}`);
}
