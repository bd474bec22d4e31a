/** Supplies defaults for the options omitted from `Agent.start`. */
import { hostname } from "node:os";
import { argumentKinds, checkOptions } from "@x/swim/core/internal";
import { resolveNetwork } from "../config/agent-network.ts";
import type { AgentParts, CompleteAgentParts } from "./agent-parts.ts";
import type { AgentConfig, CompleteAgentConfig } from "../config/agent-config.ts";
import { completeConfig } from "../config/complete-config.ts";
import type { AgentLog } from "../log/agent-log.ts";
import { type Logger, logKind, toAgentLog } from "./logger-adapter.ts";
import { Metrics } from "../telemetry/metrics.ts";
import { checkMisplacedSettings } from "./misplaced-settings.ts";

/**
 * Options for `Agent.start`. By default the network is the one that the configuration names, the
 * log goes to standard error, metrics stay in memory, and a client's request to stop closes the
 * agent.
 */
export interface AgentStartOptions extends Partial<Omit<AgentParts, "config" | "log">> {
  /** The destination of the agent's log. Default: standard error. */
  readonly log?: AgentLog | Logger;
  /** The agent's configuration. Omitted fields get their defaults. */
  readonly config?: Partial<AgentConfig>;
  /** @internal The caller applies all other settings, so no warning is needed. */
  readonly isFullNode?: boolean;
}

const { callback, flag, record } = argumentKinds;
const KINDS = {
  config: record,
  network: record,
  log: logKind,
  metrics: record,
  onShutdownRequest: callback,
  isFullNode: flag,
};

/**
 * @param close - closes the agent.
 * @throws {TypeError} naming a part or a field of the wrong type.
 * @throws {NetworkError} if an address of the configuration cannot be used.
 */
export async function completeParts(
  given: AgentStartOptions,
  close: () => void,
): Promise<CompleteAgentParts> {
  checkOptions("Agent.start", given, KINDS);
  checkMisplacedSettings("Agent.start", given);
  const config = startConfig(given.config ?? {});
  return {
    ...given,
    config,
    network: given.network ?? (await resolveNetwork(config)),
    log: toAgentLog(config, given.log),
    metrics: given.metrics ?? new Metrics(() => Date.now(), ""),
    onShutdownRequest: given.onShutdownRequest ?? close,
  };
}

/** Gives each missing field its default. @throws {TypeError} naming a field of the wrong type. */
export function startConfig(given: Partial<AgentConfig>): CompleteAgentConfig {
  const complete = completeConfig(given as AgentConfig);
  return { ...complete, nodeName: complete.nodeName || hostname() };
}
