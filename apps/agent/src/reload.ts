/**
 * Reads the configuration again and applies it to a running agent.
 *
 * The table in `config-keys.ts` says which keys a reload applies, and `STEPS` applies them. Every
 * other key that has changed is named as needing a restart.
 *
 * Source: agent specification §7.
 */
import { hostname } from "node:os";
import {
  type Agent,
  type AgentLog,
  type CompleteAgentConfig,
  type ConfigChanges,
  configChanges,
  examineConfig,
  type LogLevel,
  reloadedConfig,
} from "@x/agent";
import type { RunningGateway } from "./gateway.ts";
import { runChecks, startChecks } from "./start-checks.ts";

/** The parts that a reload changes. */
export interface ReloadedParts {
  readonly agent: Agent;
  readonly log: AgentLog;
  readonly gateway: RunningGateway | undefined;
}

/** What a reload has done. */
export interface ReloadOutcome extends ConfigChanges {
  readonly notices: readonly string[];
  /** Empty if the reload has succeeded. */
  readonly faults: readonly string[];
}

interface ReloadStep {
  /** Stands before the message of an error. */
  readonly failure: string;
  /** @param config - the new values of the keys that a reload applies, and the old ones of all others. */
  readonly apply: (config: CompleteAgentConfig, parts: ReloadedParts) => void | Promise<void>;
}

/** Each runs at every reload, also if one before it has failed. */
const STEPS: readonly ReloadStep[] = [
  {
    failure: "Failed to set the log level",
    apply: ({ logLevel }, { log }) => log.setLevel(logLevel.toUpperCase() as LogLevel),
  },
  { failure: "Failed to update tags", apply: (config, { agent }) => agent.reload(config) },
  {
    failure: "Failed to reload the HTTP server",
    apply: (config, { gateway }) => gateway?.reload(config),
  },
];

/** Reloads one agent. */
export class Reloader {
  readonly #words: readonly string[];
  readonly #parts: ReloadedParts;

  /** @param words - the command line of the agent. */
  constructor(words: readonly string[], parts: ReloadedParts) {
    this.#words = words;
    this.#parts = parts;
  }

  /** Applies nothing of a configuration that has a fault. */
  async reload(): Promise<ReloadOutcome> {
    const { agent, log } = this.#parts;
    const examined = examineConfig(this.#words, hostname, { keepLevel: log.level });
    const { notices } = examined;
    const config = reloadedConfig(agent.config, examined.config);
    const checks = startChecks.filter(({ isForReload }) => isForReload);
    const faults = [...examined.faults, ...(await runChecks(checks, { ...examined, config }))];
    if (faults.length > 0) {
      faults.push("Failed to reload configs");
      return { notices, faults, reloadedKeys: [], restartKeys: [] };
    }
    const changes = configChanges(agent.config, examined.config);
    for (const { failure, apply } of STEPS) {
      try {
        await apply(config, this.#parts);
      } catch (error) {
        faults.push(`${failure}: ${(error as Error).message}`);
      }
    }
    return { notices, faults, ...changes };
  }
}
