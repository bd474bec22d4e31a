/** Groups seeds by DNS name, so that a background join contacts only a sample of each group. */
import type { JoinTarget } from "../../exchange/join.ts";

/** Describes the seed list that a join's addresses came from. */
export interface SeedListInfo {
  /** Maps an address to the DNS or SRV name that it was resolved from. */
  readonly origins: ReadonlyMap<string, string> | undefined;
  /**
   * Whether the seed list will be polled again. If so, polling retries the unreachable addresses,
   * so the member does not need to remember them.
   */
  readonly isPolled: boolean;
}

/**
 * Labels each target with the DNS or SRV name that it came from, so that the join can contact only
 * a sample of each name's addresses. For an explicit call to `join`, `list` is `undefined` and the
 * targets are returned unchanged, so all of them are contacted.
 */
export function groupedTargets(
  targets: readonly JoinTarget[],
  list: SeedListInfo | undefined,
): readonly JoinTarget[] {
  if (list === undefined) return targets;
  return targets.map((each) => ({ ...each, group: list.origins?.get(each.text) ?? each.text }));
}
