/** Types that describe a test network for comparing our defaults with standard gossip. */
import type { LinkRule, SeededRandom } from "@x/simulator";
import type { FigureName } from "./trial-metrics.ts";

/** The fault injection API of a trial. Times are relative to the start of the workload. */
export interface Stage {
  /** The member names, by index. */
  readonly names: readonly string[];
  readonly random: SeededRandom;
  readonly nowMs: number;
  at(ms: number, action: () => void): void;
  /** Runs the action periodically until the workload ends. */
  every(ms: number, action: () => void, firstMs?: number): void;
  /** Applies a link rule for `forMs`, or permanently if `forMs` is omitted. */
  impair(rule: LinkRule, forMs?: number): void;
  /** Crashes a member, and excludes it from the expected recipients and responders. */
  crash(member: number, scope: "process" | "machine"): void;
  leave(member: number): void;
  restart(member: number): void;
  pause(member: number, forMs: number): void;
  /** Pauses and isolates a member. Marking it as failed does not count as a false positive. */
  sleep(member: number, forMs: number): void;
}

/** The workload of a trial. */
export interface Load {
  readonly lastsMs: number;
  /** How long to wait for late events after the workload ends. */
  readonly settlesMs: number;
  readonly eventsPerSecond: number;
  readonly eventBytes: number;
  /**
   * Unless this is `none`, one cluster-wide query and one targeted query are sent about every three
   * seconds. With `unhandled`, no member responds.
   */
  readonly queries: "none" | "answered" | "acked" | "unhandled";
  /** The index of the member that sends all events and queries. Default random each time. */
  readonly sender?: number;
  /** The index of the member that receives targeted queries. Default random each time. */
  readonly asked?: number;
}

/** A deliberate trade-off, documented in `docs/migration.md`. */
export type TradeOff =
  | "refusals"
  | "flap damping"
  | "quick leave"
  | "order of events"
  | "rewritten addresses";

/** A test network: its topology, workload and faults. */
export interface Network {
  readonly title: string;
  /** The cluster size. Default 12. */
  readonly memberCount?: number;
  /** The number of members that use standard gossip in both trials. Default 0. */
  readonly plainCount?: number;
  readonly profile?: "lan" | "wan";
  /** Member i is at site `i mod count`. */
  readonly sites?: { readonly count: number; readonly oneWayMs: number };
  /** The number of random seeds to run. Default 2. */
  readonly seedCount?: number;
  readonly load?: Partial<Load>;
  readonly faults?: (stage: Stage) => void;
  /** The metrics that may be worse than the baseline, and the trade-off that explains them. */
  readonly pays?: { readonly price: TradeOff; readonly figures: readonly FigureName[] };
}
