/** Generates log lines by comparing the member's state before and after a change. */
import { quoteIfNeeded } from "../instance/instance-names.ts";
import { truncateOutput, formatTimestamp } from "../instance/strings.ts";
import { type CheckStatus, isPending } from "./check-status.ts";
import { type CheckedInstance, outputOf } from "./checked-instance.ts";
import { targetFlag, targetKey, describeTarget } from "./drain-targets.ts";
import type { MemberState } from "./member-state.ts";
import type { Now } from "./now.ts";
import type { Drain } from "./service-calls-api.ts";

/** A log line for the caller to write. */
export interface MemberNote {
  /**
   * The category of the line. The caller can rate-limit each topic separately, so that a flapping
   * service does not crowd out messages about drains.
   */
  readonly topic: "services" | "drains" | "setup";
  readonly level: "INFO" | "WARN" | "ERR";
  readonly text: string;
}

/** Returns log lines for instances that were added, were removed or changed state. */
export function instanceNotes(before: MemberState, after: MemberState, now: Now): MemberNote[] {
  const gone = new Map(before.instances.map((each) => [each.definition.fields.id, each]));
  const notes = after.instances.flatMap((instance): MemberNote[] => {
    const { service, id } = instance.definition.fields;
    const [old, state] = [gone.get(id), loggedState(instance)];
    gone.delete(id);
    if (old !== undefined && loggedState(old) === state) return [];
    const name = id === service ? service : `${service} (${quoteIfNeeded(id)})`;
    const level = state === "passing" || state === "standby" ? "INFO" : "WARN";
    const text = `Service ${name} is ${state}: ${JSON.stringify(outputOf(instance, now))}`;
    return [{ topic: "services", level, text }];
  });
  for (const id of gone.keys()) {
    notes.push({
      topic: "services",
      level: "INFO",
      text: `The instance ${quoteIfNeeded(id)} is removed`,
    });
  }
  return notes;
}

/**
 * Returns log lines for member-level checks that were added or changed state. These checks are
 * logged separately because the member may have no instances.
 */
export function memberCheckNotes(before: MemberState, after: MemberState): MemberNote[] {
  if (before.memberChecks === after.memberChecks) return [];
  const hasState = (check: CheckStatus): boolean => !isPending(check);
  const states = new Map(
    before.memberChecks.filter(hasState).map(({ definition, state }) => [definition.id, state]),
  );
  return after.memberChecks
    .filter(hasState)
    .filter(({ definition, state }) => states.get(definition.id) !== state)
    .map(({ definition, state, output }) => {
      const text = `The member's check ${quoteIfNeeded(truncateOutput(definition.id))} is ${state}: ${JSON.stringify(output)}`;
      return { topic: "services", level: state === "passing" ? "INFO" : "WARN", text };
    });
}

/** Returns log lines for drains that started or ended. */
export function drainNotes(before: MemberState, after: MemberState): MemberNote[] {
  if (before.drains === after.drains) return [];
  const remainingKeys = new Set(after.drains.map(targetKey));
  const ended = before.drains.filter((drain) => !remainingKeys.has(targetKey(drain)));
  const started = after.drains.filter((drain) => !before.drains.includes(drain));
  return [
    ...ended.map((drain) => `Drain ended: ${describeDrain({ ...drain, account: undefined })}`),
    ...started.map((drain) => `Drain started: ${describeDrain(drain)}`),
  ].map((text) => ({ topic: "drains", level: "INFO", text }));
}

/** Returns warnings for drains that are active at startup, in case the operator forgot them. */
export function startingDrainNotes({ drains }: MemberState): MemberNote[] {
  return drains.map((drain) => {
    const advice = `run 'serf drain -off${targetFlag(drain)}' to end the drain`;
    const text = `This member starts with a drain of ${describeDrain(drain)}: ${advice}`;
    return { topic: "drains", level: "WARN", text };
  });
}

function loggedState(instance: CheckedInstance): string {
  if (instance.isPending) return "not announced yet";
  return instance.hold.releaseMs === undefined ? instance.state : "held";
}

function describeDrain(drain: Drain): string {
  const { reason, account, untilMs } = drain;
  return [
    `${describeTarget(drain)}, reason ${JSON.stringify(reason)}`,
    ...(account === undefined ? [] : [`by ${JSON.stringify(account)}`]),
    ...(untilMs === undefined ? [] : [`until ${formatTimestamp(untilMs)}`]),
  ].join(", ");
}
