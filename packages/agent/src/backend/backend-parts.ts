/** The parts that the backend uses. All of them belong to the agent. */
import type { Tags } from "@x/serf";
import type { JoinOptions, RunningSerf } from "@x/serf/node";
import type { ServiceCalls } from "@x/services/internal";
import type { EventFanout } from "../events/event-fanout.ts";
import type { HandlerSpec } from "../handler/handler-spec.ts";
import type { AgentLog } from "../log/agent-log.ts";
import type { Readiness } from "../readiness.ts";
import type { CallHost } from "../rpc/commands/calls.ts";
import type { LocalCatalogue } from "../services/reader/local-catalogue.ts";
import type { Metrics } from "../telemetry/metrics.ts";
import type { OperatorCommands } from "./operator-commands.ts";

export interface BackendParts {
  readonly serf: RunningSerf;
  readonly log: AgentLog;
  readonly metrics: Metrics;
  readonly events: EventFanout;
  readonly handlers: () => readonly HandlerSpec[];
  /**
   * Stores and sets the tags that clients can change.
   *
   * @returns when the member has the tags. `told` resolves when the cluster has been told.
   */
  readonly changeTags: (
    next: (previous: Tags) => Tags,
  ) => Promise<{ readonly told: Promise<void> }>;
  /** Further keys for the group `agent` of the statistics. */
  readonly agentStats: () => Tags | undefined;
  /** Called when a join has reached at least one member. */
  readonly onJoined: () => void;
  /** Gets the outcome at each address of every join. */
  readonly onJoinOutcomes: NonNullable<JoinOptions["onOutcomes"]>;
  readonly onCatalogueReader: () => void;
  readonly leave: () => Promise<void>;
  readonly shutdown: () => void;
  // The backend only hands these on.
  readonly readiness: () => Readiness | undefined;
  readonly catalogue?: LocalCatalogue | undefined;
  readonly runningAgent?: CallHost["runningAgent"] | undefined;
  readonly operator?: OperatorCommands | undefined;
  readonly services?: ServiceCalls | undefined;
}
