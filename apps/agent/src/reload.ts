/**
 * Reads the configuration again and applies it to a running agent.
 *
 * Each setting says whether a reload applies it, and it applies all of those or none. Every other
 * key that has changed is named as needing a restart, and is checked too: what a running agent
 * accepts, its next start accepts.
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

/** The parts that a reload changes. */
export interface ReloadedParts extends NodeParts {
  readonly output: ProgramOutput;
}

/** Reloads one agent, and prints what it has done. */
export class Reloader {
  readonly #args: readonly string[];
  readonly #parts: ReloadedParts;
  #last: Promise<unknown> = Promise.resolve();

  /** @param words - the command line of the agent. */
  constructor(words: readonly string[], parts: ReloadedParts) {
    this.#args = words;
    this.#parts = parts;
  }

  /** Applies nothing of a configuration that has a fault. Reloads run one after the other. */
  reload(): Promise<ReloadOutcome> {
    const reloaded = this.#last.then(async () => {
      const { agent, output } = this.#parts;
      output.printStatus("Reloading configuration...");
      const logged: string[] = [];
      const outcome = await this.#apply((text) => logged.push(text));
      agent.files.reloadFailedAt = outcome.faults.length > 0 ? new Date().toISOString() : undefined;
      for (const notice of outcome.notices) output.printStatus(notice, "WARN");
      for (const fault of outcome.faults) output.printStatus(fault, "ERR");
      for (const key of outcome.restartKeys)
        output.printStatus(`Warning: ${restartWarning(key)}`, "WARN");
      return { ...outcome, notices: [...outcome.notices, ...logged] };
    });
    this.#last = reloaded.catch(() => undefined);
    return reloaded;
  }

  async #apply(onWarning: (text: string) => void): Promise<ReloadOutcome> {
    const { agent, log } = this.#parts;
    const examined = examineConfig(this.#args, hostname);
    // As in the reference, an unknown log level is the one fault that lets all else be applied.
    const isLevelKnown = isLogLevel(examined.config.logLevel.toUpperCase());
    const next = isLevelKnown ? examined.config : { ...examined.config, logLevel: log.level };
    const config = reloadedConfig(agent.config, next);
    const checks = preflightChecks.filter(({ isForReload }) => isForReload);
    const ofNow = [
      ...examined.faults,
      ...examined.brokenFiles.map(({ fault }) => fault),
      ...(await runChecks(checks, { ...examined, config })),
    ];
    const ofStart = (await preflightErrors({ ...examined, config: next })).filter(
      (text) => !ofNow.includes(text),
    );
    // A full disk or a token's file that is gone has not come with this change, and must not block it.
    const old =
      ofStart.length > 0 ? await preflightErrors({ ...examined, config: agent.config }) : [];
    const faults = [...ofNow, ...ofStart.filter((text) => !old.includes(text))];
    // An agent starts with a seed that is no address, so a reload must not fail for it.
    const warnings = [
      ...ofStart.filter((text) => old.includes(text)),
      ...joinAddressErrors(examined, ["retryJoin"]),
    ];
    const notices = [
      ...examined.notices,
      ...warnings.map((text) => `Warning: ${text}`),
      ...(await nonLocalAddressWarnings(examined, [...ofNow, ...ofStart])),
    ];
    const refused = (all: readonly string[]): ReloadOutcome => {
      return {
        notices,
        faults: [...all, "Failed to reload configs"],
        reloadedKeys: [],
        restartKeys: [],
      };
    };
    if (faults.length > (isLevelKnown ? 0 : 1)) return refused(faults);
    const { reloadedKeys, restartKeys } = configChanges(agent.config, next);
    try {
      await agent.reload(config, onWarning);
    } catch (error) {
      return refused([...faults, ...errorsWithOrigin(error, examined.origin)]);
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

/** What `serf validate` finds beyond the values themselves, and a start would stop at. */
async function preflightErrors(examined: ExaminedConfig): Promise<readonly string[]> {
  const found = [
    ...(await runChecks(preflightChecks, examined)),
    ...(await findPortConflicts(examined)),
    ...joinAddressErrors(examined, ["startJoin"]),
  ];
  return [...new Set(found)];
}
