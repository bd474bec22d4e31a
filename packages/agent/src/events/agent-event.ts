/**
 * The events that an agent passes to scripts and clients: those of its member, partitions,
 * suspicions and losses. Only filters that name the last three receive them (`event-filter.ts`).
 */
import type { Member, SerfEvent, SerfReport } from "@x/serf";
import type { SwimReport } from "@x/swim";

/** Emitted when a large fraction of the members fail together or recover. */
export interface PartitionEvent {
  readonly kind: "member-partition" | "member-partition-healed";
  /** The members that failed, or those that are back. */
  readonly members: readonly Member[];
}

/** Emitted when a member becomes suspected or refutes a suspicion. */
export interface SuspicionEvent {
  readonly kind: "member-suspected" | "suspicion-refuted";
  readonly members: readonly Member[];
}

/** User events have not reached this member. It has the form of a member event, as every added kind has. */
export interface LossEvent {
  readonly kind: "user-events-lost";
  readonly members: readonly Member[];
  /** `null` if their number is not known. */
  readonly lostCount: number | null;
}

/** An event as the agent delivers it: after coalescing, and without internal queries. */
export type AgentEvent = SerfEvent | PartitionEvent | SuspicionEvent;

/** What scripts and streams may get. Listeners get a loss only if they ask, since `AgentEvent` is a closed list. */
export type EventOrLoss = AgentEvent | LossEvent;

/**
 * Receives the events of an agent. It is declared as a method, so that a function that takes only a
 * `SerfEvent` is accepted too. To that one, the other events are member events of further kinds.
 */
export type AgentEventHandler = { handle(event: AgentEvent): void }["handle"];

/** @returns the event for a report, if there is one. */
export function reportedEvent(
  report: SerfReport | SwimReport,
): PartitionEvent | SuspicionEvent | LossEvent | undefined {
  switch (report.kind) {
    case "partition-detected":
      return { kind: "member-partition", members: report.members };
    case "partition-healed":
      return { kind: "member-partition-healed", members: report.members };
    case "member-suspected":
    case "suspicion-refuted":
      return { kind: report.kind, members: [report.member] };
    case "events-lost":
      if (report.cause !== "missed") return undefined;
      return {
        kind: "user-events-lost",
        members: [],
        lostCount: report.mayBeMore ? null : report.count,
      };
    default:
      return undefined;
  }
}
