import type { CompleteAgentConfig } from "./agent-config.ts";

/** Returns the tokens that a configuration contains itself, rather than in token files. */
export function configuredTokens(config: CompleteAgentConfig): readonly string[] {
  return [config.rpcAuth, config.servicesToken, config.httpReadToken];
}
