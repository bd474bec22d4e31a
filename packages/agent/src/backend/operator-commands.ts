/** Carries out `serf reload`, `serf config` and `serf doctor` in an agent. */
import { AgentError } from "../agent-error.ts";
import type { ReloadOutcome } from "../config/config-reload.ts";
import { type ShownConfig, shownConfig } from "../config/redacted-config.ts";
import type { InProcessDoctor, ExaminedAgent } from "../doctor/in-process-doctor.ts";
import type { Diagnosis } from "../doctor/rules/finding.ts";
import type { LocalCatalogue } from "../services/reader/local-catalogue.ts";
import type { CompleteAgentParts } from "../start/agent-parts.ts";

/** The agent's implementation of `serf reload`, `serf config` and `serf doctor`. */
export interface OperatorCommands {
  /** Reloads the configuration. Configuration errors are returned in the outcome, not thrown. */
  reload(): Promise<ReloadOutcome>;
  config(): ShownConfig;
  /**
   * Runs the checks of `serf doctor` inside the agent.
   *
   * @param rpcAddress - the address that the client connected to, used in suggested commands.
   */
  diagnose(rpcAddress?: string): Promise<Diagnosis>;
}

/**
 * Creates the operator commands for an agent.
 *
 * @param agent - the agent that the commands act on. It is not accessed until a command runs, so
 *   the agent's constructor can pass `this`.
 */
export function operatorCommands(
  agent: ExaminedAgent,
  parts: CompleteAgentParts,
  catalogue: LocalCatalogue,
): OperatorCommands {
  let doctor: InProcessDoctor | undefined;
  return {
    async reload() {
      if (parts.onReloadRequest !== undefined) return parts.onReloadRequest();
      throw new AgentError(
        "refused",
        "the application that embeds this agent does not support reloading",
      );
    },
    config: () => shownConfig(agent.config),
    async diagnose(rpcAddress) {
      // Load the doctor lazily, because most agents never run it.
      const { InProcessDoctor } = await import("../doctor/in-process-doctor.ts");
      doctor ??= new InProcessDoctor(agent, parts.metrics, catalogue);
      return doctor.diagnose(rpcAddress);
    },
  };
}
