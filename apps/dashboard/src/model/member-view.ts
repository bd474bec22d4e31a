/** A member as the page shows it. */
import type { Coordinate } from "@x/vivaldi";
import type { SourceMember } from "../source/cluster-source.ts";

/**
 * A member's displayed status. `missing` means that it has not been seen since the agent restarted.
 */
export type Condition = "failed" | "missing" | "suspect" | "leaving" | "alive" | "left";

/** All conditions, the most urgent first. */
export const CONDITIONS: readonly Condition[] = [
  "failed",
  "missing",
  "suspect",
  "leaving",
  "alive",
  "left",
];

/** An immutable snapshot of a member. */
export interface MemberView {
  readonly name: string;
  readonly address: string;
  readonly tags: Readonly<Record<string, string>>;
  readonly protocol: SourceMember["protocol"];
  readonly condition: Condition;
  readonly sinceMs: number;
  /** False if the member was already in this condition when the page was opened. */
  readonly isSinceExact: boolean;
  readonly coordinate: Coordinate | undefined;
  /** Estimated RTT from the local member in milliseconds. Unset if failed, missing or left. */
  readonly rttMs: number | undefined;
}

/** Whether the member is no longer part of the cluster, on purpose or not. */
export function isGone({ condition }: Pick<MemberView, "condition">): boolean {
  return condition === "failed" || condition === "missing" || condition === "left";
}

const nameOrder = new Intl.Collator("en", { numeric: true });

/** Compares names so that `web-2` comes before `web-10`. */
export function byName(one: string, other: string): number {
  return nameOrder.compare(one, other);
}
