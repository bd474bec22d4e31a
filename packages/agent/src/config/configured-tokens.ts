import type { AgentConfig } from "./agent-config.ts";

/** Returns the tokens that a configuration contains itself, rather than in token files. */
export function configuredTokens(config: AgentConfig): readonly string[] {
  return [config.rpcAuth, config.servicesToken, config.httpReadToken];
}
