/**
 * Merges configurations key by key: defaults, then files in order, then flags.
 *
 * Source: agent specification §2 (merge rules). As in the reference, a later file or flag cannot
 * set a boolean back to false, clear a list, or set a value back to empty or zero.
 */
import type { CompleteAgentConfig } from "./agent-config.ts";
import { fieldKeys } from "./config-keys.ts";

/** A configuration with only some of the fields. */
export type PartialAgentConfig = {
  -readonly [Field in keyof CompleteAgentConfig]?: CompleteAgentConfig[Field];
};

/** Merges `later` into a copy of `earlier`. `SettingKind` describes the rules. */
export function mergeConfig(
  earlier: CompleteAgentConfig,
  later: PartialAgentConfig,
): CompleteAgentConfig {
  const merged: Record<string, unknown> = { ...earlier };
  for (const entry of fieldKeys) {
    const [before, value] = [earlier[entry.field], later[entry.field]];
    if (Array.isArray(before)) merged[entry.field] = before.concat(value ?? []);
    else if (entry.kind === "tags") merged[entry.field] = { ...earlier.tags, ...later.tags };
    else if (entry.kind === "switch") merged[entry.field] = value ?? before;
    else if (entry.field === "protocol") merged[entry.field] = Number(value) > 0 ? value : before;
    else merged[entry.field] = value || before;
  }
  return merged as unknown as CompleteAgentConfig;
}
