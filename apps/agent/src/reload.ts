/**
 * Reloads the configuration of a running agent.
 *
 * A reload is atomic: it applies all reloadable settings or none. Changes to other settings are
 * reported as requiring a restart. Those changes are validated too, so that a reload never accepts
 * a change that would break the next startup.
 *
 * Source: agent specification §7.
 */
import { hostname } from "node:os";
import type { ReloadOutcome } from "@x/agent";
import {
  configChanges,
  examineConfig,
  type ExaminedConfig,
  isLogLevel,
  reloadedConfig,
  restartWarning,
} from "@x/agent/internal";
import { changedTokenFiles, type NodeParts } from "@x/gateway/node/internal";
import { nonLocalAddressWarnings } from "./non-local-addresses.ts";
import { joinAddressErrors } from "./validate-joins-and-handlers.ts";
import { findPortConflicts } from "./port-conflicts.ts";
import type { ProgramOutput } from "./program-output.ts";
import { errorsWithOrigin, runChecks, preflightChecks } from "./preflight-checks.ts";

/** The components that a reload updates, and the output for its messages. */
export interface ReloadedParts extends NodeParts {
  readonly output: ProgramOutput;
}

/** Reloads an agent's configuration and prints the outcome. */
export class Reloader {
  readonly #args: readonly string[];
  readonly #parts: ReloadedParts;
  #lastReload: Promise<unknown> = Promise.resolve();

  /** @param words - the agent's command-line arguments. */
  constructor(words: readonly string[], parts: ReloadedParts) {
    this.#args = words;
    this.#parts = parts;
  }

  /** Applies the configuration if it is valid. Concurrent reloads are serialised. */
  reload(): Promise<ReloadOutcome> {
    const reloaded = this.#lastReload.then(async () => {
      const { agent, output } = this.#parts;
      output.printStatus("Reloading configuration...");
      const logged: string[] = [];
      const outcome = await this.#apply((text) => logged.push(text));
      agent.files.reloadFailedAt = outcome.faults.length > 0 ? new Date().toISOString() : undefined;
      for (const notice of outcome.notices) output.printStatus(notice, "WARN");
      for (const error of outcome.faults) output.printStatus(error, "ERR");
      for (const key of outcome.restartKeys)
        output.printStatus(`Warning: ${restartWarning(key)}`, "WARN");
      return { ...outcome, notices: [...outcome.notices, ...logged] };
    });
    this.#lastReload = reloaded.catch(() => undefined);
    return reloaded;
  }

  async #apply(onWarning: (text: string) => void): Promise<ReloadOutcome> {
    const { agent, log } = this.#parts;
    const examined = examineConfig(this.#args, hostname);
    // As in HashiCorp Serf, an invalid log level does not block the rest of the reload.
    const isLevelKnown = isLogLevel(examined.config.logLevel.toUpperCase());
    const next = isLevelKnown ? examined.config : { ...examined.config, logLevel: log.level };
    const config = reloadedConfig(agent.config, next);
    const checks = preflightChecks.filter(({ isForReload }) => isForReload);
    const reloadErrors = [
      ...examined.faults,
      ...examined.brokenFiles.map(({ fault }) => fault),
      ...(await runChecks(checks, { ...examined, config })),
    ];
    const startupErrors = (await preflightErrors({ ...examined, config: next })).filter(
      (text) => !reloadErrors.includes(text),
    );
    // Run the same checks on the running configuration. An error that occurs there too, such as a
    // full disk or a deleted token file, was not caused by the new configuration. Such an error
    // becomes a warning and does not block the reload.
    const existingErrors =
      startupErrors.length > 0 ? await preflightErrors({ ...examined, config: agent.config }) : [];
    const faults = [
      ...reloadErrors,
      ...startupErrors.filter((text) => !existingErrors.includes(text)),
    ];
    // An invalid `retry_join` address does not prevent startup, so it does not block a reload
    // either.
    const warnings = [
      ...startupErrors.filter((text) => existingErrors.includes(text)),
      ...joinAddressErrors(examined, ["retryJoin"]),
    ];
    const notices = [
      ...examined.notices,
      ...warnings.map((text) => `Warning: ${text}`),
      ...(await nonLocalAddressWarnings(examined, [...reloadErrors, ...startupErrors])),
    ];
    const rejected = (all: readonly string[]): ReloadOutcome => {
      return {
        notices,
        faults: [...all, "Failed to reload configs"],
        reloadedKeys: [],
        restartKeys: [],
      };
    };
    if (faults.length > (isLevelKnown ? 0 : 1)) return rejected(faults);
    const { reloadedKeys, restartKeys } = configChanges(agent.config, next);
    try {
      await agent.reload(config, onWarning);
    } catch (error) {
      return rejected([...faults, ...errorsWithOrigin(error, examined.origin)]);
    }
    agent.files.broken = [];
    const fileKeys = [
      ...changedTokenFiles(agent.config, this.#parts),
      ...((await agent.files.hasOtherKeys()) ? ["keyring_file"] : []),
    ];
    return {
      notices,
      faults,
      reloadedKeys,
      restartKeys: [...new Set([...restartKeys, ...fileKeys])],
    };
  }
}

/**
 * Returns the errors that would prevent the agent from starting with this configuration: failed
 * preflight checks, port conflicts and invalid `start_join` addresses.
 */
async function preflightErrors(examined: ExaminedConfig): Promise<readonly string[]> {
  const found = [
    ...(await runChecks(preflightChecks, examined)),
    ...(await findPortConflicts(examined)),
    ...joinAddressErrors(examined, ["startJoin"]),
  ];
  return [...new Set(found)];
}
