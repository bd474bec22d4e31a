/**
 * Merges configurations key by key: defaults, then files in order, then flags.
 *
 * Source: agent specification §2 (merge rules).
 */
import type { AgentConfig } from "../agent-config.ts";
import { fieldKeys } from "../config-keys.ts";
import { isSet } from "../settings/setting.ts";

/** A configuration with only some of the fields. */
export type PartialAgentConfig = {
  -readonly [Field in keyof AgentConfig]?: AgentConfig[Field];
};

/**
 * Merges `later` into `earlier`. Arrays are concatenated and tags are merged by name. Any other
 * value that is set in `later` replaces the earlier value.
 */
export function mergeConfig(earlier: AgentConfig, later: PartialAgentConfig): AgentConfig {
  const merged: Record<string, unknown> = { ...earlier };
  for (const setting of fieldKeys) {
    const { field, kind } = setting;
    const [before, value] = [earlier[field], later[field]];
    if (!isSet(setting, value)) continue;
    if (Array.isArray(before)) merged[field] = before.concat(value);
    else merged[field] = kind === "tags" ? { ...earlier.tags, ...later.tags } : value;
  }
  return merged as unknown as AgentConfig;
}
