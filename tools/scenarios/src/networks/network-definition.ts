/** The description of a network in which default and plain members are compared. */
import type { LinkRule, SeededRandom } from "@x/simulator";
import type { FigureName } from "./trial-metrics.ts";

/** What can go wrong in a trial. Times count from the start of its load. */
export interface Stage {
  /** The members' names, by their numbers. */
  readonly names: readonly string[];
  readonly random: SeededRandom;
  readonly nowMs: number;
  at(ms: number, action: () => void): void;
  /** Runs the action again and again, until the load ends. */
  every(ms: number, action: () => void, firstMs?: number): void;
  /** Adds a rule, for so long or for good. */
  impair(rule: LinkRule, forMs?: number): void;
  /** From then on, the member is no longer expected to get or to answer anything. */
  crash(member: number, scope: "process" | "machine"): void;
  leave(member: number): void;
  restart(member: number): void;
  pause(member: number, forMs: number): void;
  /** Pauses a member and cuts it off. It may fail meanwhile. */
  sleep(member: number, forMs: number): void;
}

/** What the members do during a trial. */
export interface Load {
  readonly lastsMs: number;
  /** The time after the load in which late events still count. */
  readonly settlesMs: number;
  readonly eventsPerSecond: number;
  readonly eventBytes: number;
  /** Every three seconds, one query goes to all members and one to a single member. `unhandled`: nobody answers. */
  readonly queries: "none" | "answered" | "acked" | "unhandled";
  /** The member that sends all events and queries, and the one that it asks. Default: drawn each time. */
  readonly sender?: number;
  readonly asked?: number;
}

/** A disadvantage that was chosen. `docs/migration.md` explains each. */
export type TradeOff =
  | "refusals"
  | "flap damping"
  | "quick leave"
  | "order of events"
  | "rewritten addresses";

/** A network, and what happens in it. */
export interface Network {
  readonly title: string;
  /** Default 12. */
  readonly memberCount?: number;
  /** So many members are plain in both trials. */
  readonly plainCount?: number;
  readonly profile?: "lan" | "wan";
  /** Member i is at site `i mod count`. */
  readonly sites?: { readonly count: number; readonly oneWayMs: number };
  /** Default 2. */
  readonly seedCount?: number;
  readonly load?: Partial<Load>;
  readonly faults?: (stage: Stage) => void;
  /** The figures that may be worse here, and why. */
  readonly pays?: { readonly price: TradeOff; readonly figures: readonly FigureName[] };
}
