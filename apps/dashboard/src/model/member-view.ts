/** A member as the page shows it. */
import type { Coordinate } from "@x/vivaldi";
import type { SourceMember } from "../source/cluster-source.ts";

/** `missing`: the agent knew the member before its own restart, and has not heard of it since. */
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

/** Immutable: after a change there is a new object. */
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
  /**
   * The estimated round-trip time from the agent's own member, in milliseconds. A member that is
   * gone has none.
   */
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
