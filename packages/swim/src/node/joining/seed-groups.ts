/** Groups seeds by DNS name, so that a background join contacts only a sample of each group. */
import type { JoinTarget } from "../../exchange/join.ts";

/** Describes the seed list that a join's addresses came from. */
export interface SeedListInfo {
  /** Maps an address to the DNS or SRV name that it was resolved from. */
  readonly origins: ReadonlyMap<string, string> | undefined;
  /**
   * Whether the seed list will be polled again. If so, the member does not need to remember
   * unreachable addresses.
   */
  readonly isPolled: boolean;
}

/**
 * Groups targets by DNS or SRV name for sampling. An explicit join has no `list`, so its targets
 * stay ungrouped and are all contacted.
 */
export function groupedTargets(
  targets: readonly JoinTarget[],
  list: SeedListInfo | undefined,
): readonly JoinTarget[] {
  if (list === undefined) return targets;
  return targets.map((each) => ({ ...each, group: list.origins?.get(each.text) ?? each.text }));
}
