/** The warnings that a command and the same action in the dashboard both give. */
import { truncatedList } from "@x/support";
import { quoteIfNeeded } from "../instance/instance-names.ts";

/** The maximum number of member names to list in a warning. */
const NAME_LIMIT = 20;

/** The members that an agent cannot reach, by name. */
export interface UnreachableMembers {
  readonly suspected: readonly string[];
  readonly failed: readonly string[];
  /** The members that the agent knew before it restarted, and has not heard of since. */
  readonly missing: readonly string[];
  /** Whether the agent expects peers but has not reached any. */
  readonly hasReachedNoPeer: boolean;
}

interface Timing {
  /** Whether the change has yet to be made, as when the dashboard asks for a confirmation. */
  readonly isPlanned?: boolean;
}

/** Formats a sorted list of names and truncates it if necessary, as in `a, b and 4 more`. */
export function formatNameList(names: readonly string[]): string {
  return truncatedList(names.toSorted(), NAME_LIMIT);
}

/**
 * Describes what an agent cannot reach.
 *
 * @returns a string such as `lb-1 (failed), lb-2 (suspected)`, or `undefined` if all members are
 *   reachable.
 */
export function describeUnreachable(members: UnreachableMembers): string | undefined {
  const states = new Map(
    (["suspected", "failed", "missing"] as const).flatMap((state) =>
      members[state].map((name) => [name, state] as const),
    ),
  );
  if (states.size > 0)
    return formatNameList([...states].map(([name, state]) => `${name} (${state})`));
  return members.hasReachedNoPeer ? "the cluster that it is configured to join" : undefined;
}

/**
 * Returns a warning that `change` may not have propagated, if any member is unreachable.
 *
 * @param unreachable - the result of `describeUnreachable`.
 * @param change - for example, `this drain`.
 */
export function unreachableWarnings(
  unreachable: string | undefined,
  change: string,
  { isPlanned = false }: Timing = {},
): string[] {
  if (unreachable === undefined) return [];
  const verb = isPlanned ? "propagate" : "have propagated";
  return [`the agent cannot reach ${unreachable}, so ${change} may not ${verb} there.`];
}

/** Returns a warning that a list of keys is incomplete, if any member is unreachable. */
export function keyListWarnings(unreachable: string | undefined): string[] {
  if (unreachable === undefined) return [];
  return [`the agent cannot reach ${unreachable}. The keys of unreachable members are not listed.`];
}

/**
 * Returns a warning for a drain on an agent that lists only itself, unless `unreachableWarnings`
 * gives one. A seed that has restarted without a snapshot cannot tell whether it has a cluster.
 */
export function loneDrainWarnings(unreachable: string | undefined, memberCount: number): string[] {
  if (unreachable !== undefined || memberCount !== 1) return [];
  return [
    "the agent knows no other member. If it has just restarted, load balancers on other " +
      "members learn of this drain only when they have reconnected.",
  ];
}

/** Returns the warning for a service whose last usable instance is drained, or is about to be. */
export function emptyServiceWarning(service: string, { isPlanned = false }: Timing = {}): string {
  const verb = isPlanned ? "will have" : "has";
  return `the service ${quoteIfNeeded(service)} ${verb} no usable instance left.`;
}

/** The statistics key that reports whether the current drains would survive a restart. */
export const SURVIVES_KEY = "drain_survives_restart";

/**
 * Returns a warning if a drain may be lost when the agent restarts.
 *
 * @param survives - the value of {@link SURVIVES_KEY} in the agent's statistics, or `undefined` if
 *   the agent does not report it.
 */
export function restartWarnings(survives: string | undefined): readonly string[] {
  if (survives === "true") return [];
  return [
    survives === "false"
      ? "the drain will be lost if the agent restarts. To persist drains, give the agent a " +
        "writable -snapshot or -tags-file."
      : "the drain will be lost if this agent is reloaded, or restarts without a -tags-file.",
  ];
}
