/**
 * The warning that a change may not have reached every member. The CLI and the dashboard share it.
 */
import { truncatedList } from "@x/support";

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
export function unreachableWarnings(unreachable: string | undefined, change: string): string[] {
  if (unreachable === undefined) return [];
  return [`the agent cannot reach ${unreachable}, so ${change} may not have propagated there.`];
}
