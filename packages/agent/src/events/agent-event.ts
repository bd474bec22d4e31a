/**
 * The events that an agent delivers to handlers and RPC clients. Partition, suspicion and loss
 * events are opt-in: a filter must list them by name (see `event-filter.ts`).
 */
import type { Member, SerfEvent, SerfReport } from "@x/serf";
import type { SwimReport } from "@x/swim";

/** Emitted when a large fraction of the members fail together or recover. */
export interface PartitionEvent {
  readonly kind: "member-partition" | "member-partition-healed";
  /**
   * For `member-partition`, the members that failed. For `member-partition-healed`, the members
   * that recovered.
   */
  readonly members: readonly Member[];
}

/** Emitted when a member becomes suspected or refutes a suspicion. */
export interface SuspicionEvent {
  readonly kind: "member-suspected" | "suspicion-refuted";
  readonly members: readonly Member[];
}

/**
 * Emitted when this member has missed user events. `members` is always empty. The field exists
 * because every event kind that HashiCorp Serf lacks is given the shape of a member event.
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
 * Any event that handlers and streams can receive. `LossEvent` is not part of the public
 * `AgentEvent` union, because adding a variant would break code that handles that union
 * exhaustively.
 */
export type EventOrLoss = AgentEvent | LossEvent;

/**
 * A listener for agent events.
 *
 * The type is declared as a method, because TypeScript checks method parameters less strictly
 * (bivariance). This lets callers pass a listener that is typed only for `SerfEvent`. To such a
 * listener, partition and suspicion events look like member events with an unknown `kind`.
 */
export type AgentEventHandler = { handle(event: AgentEvent): void }["handle"];

/**
 * Converts a member's diagnostic report to the event that the agent delivers for it. Returns
 * `undefined` if the report has no corresponding event.
 */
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
