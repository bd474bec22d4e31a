/** Groups seeds by DNS name, so that a background join contacts only a sample of each group. */
import type { JoinTarget } from "../../exchange/join.ts";
import type { LookUp } from "./attempt-lookups.ts";

/** Describes the seed list that a join's addresses came from. */
export interface SeedListInfo {
  /** Maps an address to the DNS or SRV name that it was resolved from. */
  readonly origins: ReadonlyMap<string, string> | undefined;
  /**
   * Whether the seed poller will try this list again. If so, the poller retries the unreachable
   * seeds, so a Serf member does not schedule its own retries for them.
   */
  readonly isPolled: boolean;
  /** Shares the join's lookups with the poller. Absent if the poller has resolved the addresses. */
  readonly lookUp?: LookUp;
  /** Resolves when an SRV name's resolved hosts should stop waiting for its other hosts. */
  readonly grace?: () => Promise<unknown>;
}

/**
 * Sets each target's `group` to the DNS or SRV name that the target was resolved from. A join
 * contacts only a sample of each group.
 *
 * @param list - `undefined` when the application calls `join` itself. The targets then get no
 *   group, so all of them are contacted.
 */
export function groupedTargets(
  targets: readonly JoinTarget[],
  list: SeedListInfo | undefined,
): readonly JoinTarget[] {
  if (list === undefined) return targets;
  return targets.map((each) => ({ ...each, group: list.origins?.get(each.text) ?? each.text }));
}
