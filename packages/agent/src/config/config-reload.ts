/** Determines which configuration changes a reload applies and which need a restart. */
import { isDeepStrictEqual } from "node:util";
import type { AgentConfig, AgentConfigInput } from "./agent-config.ts";
import { checkConfigObject, completeConfig } from "./complete-config.ts";
import { type ConfigKey, fieldKeys } from "./config-keys.ts";
import { detectionTiming } from "./detection-timing.ts";

/** The settings that differ between two configurations. */
export interface ConfigChanges {
  /** The keys of the changed settings that a reload applies. */
  readonly reloadedKeys: readonly string[];
  /** The keys of the changed settings that keep their old value until a restart. */
  readonly restartKeys: readonly string[];
}

/** The result of a configuration reload. */
export interface ReloadOutcome extends ConfigChanges {
  /** Warnings about the configuration. */
  readonly notices: readonly string[];
  /**
   * The error messages. Any error means that the reload failed, except for an invalid log level,
   * which does not stop the other settings from being applied.
   */
  readonly faults: readonly string[];
}

/** @returns a copy of `running` with the reloadable settings taken from `next`. */
export function reloadedConfig(running: AgentConfig, next: AgentConfigInput): AgentConfig {
  checkConfigObject(running);
  const complete = completeConfig(next);
  const reloadedEntries = fieldKeys
    .filter((key) => isApplied(key, running, complete))
    .map(({ field }) => [field, complete[field]] as const);
  return { ...running, ...Object.fromEntries(reloadedEntries) };
}

/** Formats the warning for a changed setting that needs a restart. */
export function restartWarning(key: string): string {
  return `'${key}' has changed, and is not applied until a restart`;
}

/** Compares two configurations, key by key. */
export function configChanges(running: AgentConfig, next: AgentConfig): ConfigChanges {
  checkConfigObject(running);
  checkConfigObject(next);
  // Writing out a default timing, as `serf config` does, is not a change.
  const before = { ...running, ...detectionTiming(running) };
  const after = { ...next, ...detectionTiming({ ...next, profile: running.profile }) };
  const changed = fieldKeys.filter(
    ({ field }) =>
      !isDeepStrictEqual(running[field], next[field]) && before[field] !== after[field],
  );
  return {
    reloadedKeys: changed.filter((key) => isApplied(key, running, next)).map(({ key }) => key),
    restartKeys: changed.filter((key) => !isApplied(key, running, next)).map(({ key }) => key),
  };
}

/** Whether a reload applies the setting. It can replace a certificate, but not add or remove one. */
function isApplied(
  { field, isReloaded }: ConfigKey,
  running: AgentConfig,
  next: AgentConfig,
): boolean {
  if (field !== "httpCertFile" && field !== "httpKeyFile") return isReloaded === true;
  const hasServer = running.httpAddress !== "" || running.consulAddress !== "";
  return !hasServer || (running[field] === "") === (next[field] === "");
}
