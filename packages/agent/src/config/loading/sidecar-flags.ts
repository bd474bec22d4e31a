/** Derives the flags that a sidecar shares with the agent from the settings table. */
import type { AgentConfig } from "../agent-config.ts";
import { flagOf, readSettings } from "./agent-flags.ts";
import { defaultAgentConfig, fieldKeys } from "../config-keys.ts";
import { mergeConfig } from "./config-merge.ts";
import type { FlagSpec, ParsedFlags } from "../../flags/flag-syntax.ts";
import type { Setting } from "../settings/setting.ts";

/**
 * Returns the flags of the settings whose key matches `keys`.
 *
 * @param overrides - the help of each setting that works differently in the sidecar.
 */
export function sidecarFlags(
  keys: RegExp,
  overrides: { readonly [Field in keyof AgentConfig]?: Pick<Setting, "flagHelp" | "shownDefault"> },
): readonly FlagSpec[] {
  return fieldKeys
    .filter(({ key }) => keys.test(key))
    .flatMap((setting) => flagOf({ ...setting, ...overrides[setting.field] }) ?? []);
}

/**
 * Applies a sidecar's flags to the agent's defaults.
 *
 * @throws {RangeError} if a duration is invalid.
 */
export function sidecarConfig(flags: ParsedFlags): AgentConfig {
  const { config, errors } = readSettings(flags);
  if (errors.length > 0) throw new RangeError(errors.join("\n").replace(/^Error: /, ""));
  return mergeConfig(defaultAgentConfig, config);
}
