/** Carries out `serf reload`, `serf config` and `serf doctor` in an agent. */
import { AgentError } from "./agent-error.ts";
import type { AgentParts } from "./start/agent-parts.ts";
import { shownConfig } from "./config/shown-config.ts";
import type { AgentDoctor, ExaminedAgent } from "./doctor/agent-doctor.ts";
import type { OperatorCommands } from "./rpc/server/backend/operator-commands.ts";

/** @param agent - it is first read when a command comes. */
export function operatorCommands(agent: ExaminedAgent, parts: AgentParts): OperatorCommands {
  let doctor: AgentDoctor | undefined;
  return {
    async reload() {
      if (parts.onReloadRequest !== undefined) return parts.onReloadRequest();
      throw new AgentError("refused", "the program that runs this agent has no reload");
    },
    config: () => shownConfig(agent.config),
    async diagnose(rpcAddress) {
      // Most agents never need this code.
      const { AgentDoctor } = await import("./doctor/agent-doctor.ts");
      doctor ??= new AgentDoctor(agent, parts.metrics);
      return doctor.diagnose(rpcAddress);
    },
  };
}
