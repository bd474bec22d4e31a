/**
 * The events that an agent delivers to handlers and RPC clients. Partition, suspicion and loss
 * events are opt-in: a filter must list them by name (see `event-filter.ts`).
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

/**
 * Emitted when this member has missed user events. Like all our added events, it is shaped like a
 * member event.
 */
export interface LossEvent {
  readonly kind: "user-events-lost";
  readonly members: readonly Member[];
  /** The number of lost events, or `null` if unknown. */
  readonly lostCount: number | null;
}

/** An event as the agent delivers it: after coalescing, and without internal queries. */
export type AgentEvent = SerfEvent | PartitionEvent | SuspicionEvent;

/**
 * Any event for handlers and streams. Losses are separate because `AgentEvent` is a closed union.
 */
export type EventOrLoss = AgentEvent | LossEvent;

/**
 * A listener for agent events. Method syntax makes the parameter bivariant, so a listener typed for
 * `SerfEvent` is also accepted. Such a listener sees the added events as new member event kinds.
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
