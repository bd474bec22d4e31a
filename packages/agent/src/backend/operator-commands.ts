/** Carries out `serf reload`, `serf config` and `serf doctor` in an agent. */
import { AgentError } from "../agent-error.ts";
import type { ReloadOutcome } from "../config/config-reload.ts";
import { type ShownConfig, shownConfig } from "../config/redacted-config.ts";
import type { InProcessDoctor, ExaminedAgent } from "../doctor/in-process-doctor.ts";
import type { Diagnosis } from "../doctor/rules/finding.ts";
import type { AgentParts } from "../start/agent-parts.ts";

/** What an agent does for these commands. */
export interface OperatorCommands {
  /** Resolves also if the configuration has faults. */
  reload(): Promise<ReloadOutcome>;
  config(): ShownConfig;
  /** @param rpcAddress - where the client has reached the agent, for the commands in remedies. */
  diagnose(rpcAddress?: string): Promise<Diagnosis>;
}

/** @param agent - it is first read when a command comes. */
export function operatorCommands(agent: ExaminedAgent, parts: AgentParts): OperatorCommands {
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
      // Most agents never need this code.
      const { InProcessDoctor } = await import("../doctor/in-process-doctor.ts");
      doctor ??= new InProcessDoctor(agent, parts.metrics);
      return doctor.diagnose(rpcAddress);
    },
  };
}
