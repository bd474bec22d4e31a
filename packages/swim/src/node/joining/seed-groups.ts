/** What distinguishes a join for `retryJoin` or `retry_join` from an explicit `join`. */
import type { JoinTarget } from "../../exchange/join.ts";

/** Describes the list from which the addresses of a join were taken. */
export interface SeedListInfo {
  /** Maps an address to the DNS or SRV name that it was resolved from. */
  readonly origins: ReadonlyMap<string, string> | undefined;
  /** Whether the list is read again later, so that the member need not remember addresses that did not answer. */
  readonly isPolled: boolean;
}

/** Groups the targets by DNS or SRV name, so that the join samples them. An explicit join contacts all targets. */
export function groupedTargets(
  targets: readonly JoinTarget[],
  list: SeedListInfo | undefined,
): readonly JoinTarget[] {
  if (list === undefined) return targets;
  return targets.map((each) => ({ ...each, group: list.origins?.get(each.text) ?? each.text }));
}
