/** Writes a configuration in the form of a configuration file, without its secrets. */
import type { JsonValue } from "@x/serf/node";
import type { CompleteAgentConfig } from "./agent-config.ts";
import { type FieldKey, fieldKeys } from "./config-keys.ts";

/** Values by their key in files. */
export type ShownConfig = Readonly<Record<string, JsonValue>>;

/** Stands for a secret that is set. */
const HIDDEN = "(hidden)";
/** User and password in a URL. Source: RFC 3986 §3.2.1. */
const USER_INFO = /(?<=:\/\/)[^\s/"]*(?=@)/g;

/** Every key, also those that have their default, in alphabetical order. */
export function shownConfig(config: CompleteAgentConfig): ShownConfig {
  const shown: Record<string, JsonValue> = {};
  for (const entry of fieldKeys.toSorted((left, right) => (left.key < right.key ? -1 : 1))) {
    const value = shownValue(entry, config[entry.field]);
    const [group = "", inner] = entry.key.split(".");
    shown[group] = inner === undefined ? value : { ...(shown[group] as object), [inner]: value };
  }
  return shown;
}

function shownValue({ isSecret, kind }: FieldKey, value: unknown): JsonValue {
  if (isSecret === true) return value === "" ? "" : HIDDEN;
  if (kind === "duration") return exactDuration(Number(value));
  return JSON.parse(JSON.stringify(value), (_key, item: unknown) =>
    typeof item === "string" ? item.replaceAll(USER_INFO, HIDDEN) : item,
  ) as JsonValue;
}

const UNITS = [
  ["h", 3_600_000],
  ["m", 60_000],
  ["s", 1_000],
] as const;

/**
 * In the largest unit that gives a whole number.
 *
 * @example
 * exactDuration(90_000); // => "90s"
 */
export function exactDuration(ms: number): string {
  if (ms === 0) return "0s";
  const [unit, unitMs] = UNITS.find(([, each]) => ms % each === 0) ?? ["ms", 1];
  return `${ms / unitMs}${unit}`;
}
