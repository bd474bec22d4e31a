/**
 * Finds the default value of each library option. Where possible, the value comes from the code
 * that applies it. Otherwise it is taken from the option's docstring.
 */
import { resolveSerfOptions } from "../../../packages/serf/src/serf-options.ts";
import { defaultTcpStreamLimits } from "../../../packages/swim/src/node/index.ts";
import { resolveSwimOptions } from "../../../packages/swim/src/option-defaults.ts";
import { defaultWireLimits } from "../../../packages/swim/src/wire/index.ts";
import type { Option } from "./library-options.ts";

const PROFILES = ["lan", "wan", "local"] as const;
const advertiseEndpoint = { address: "127.0.0.1", port: 7946 };

/**
 * The default values that the code applies, keyed by the name of the interface or constant that
 * declares the options (`Option.owner`). Each array holds one object per profile, or a single
 * object if the defaults do not depend on the profile.
 */
const RESOLVED: Readonly<Record<string, readonly (object | undefined)[]>> = {
  SwimOptions: PROFILES.map((profile) =>
    resolveSwimOptions({ name: "a", advertiseEndpoint, profile }),
  ),
  SerfOptions: PROFILES.map((profile) =>
    resolveSerfOptions({ name: "a", swim: { advertiseEndpoint, profile } }),
  ),
  WireLimits: [defaultWireLimits],
  TcpStreamLimits: [defaultTcpStreamLimits],
};

/**
 * Options whose defaults `startSwim` and `startSerf` derive from the `bind` and `advertise`
 * addresses. The values in `RESOLVED` would be misleading for these options.
 */
const FROM_ADDRESS = new Set(["nameSource", "mappedAddress"]);

const DEFAULT_SENTENCE =
  /(?:^|(?<=[.;] ))[Dd]efault(?::|s to)? (?!port|timeout)(.+?)(?:\.$|[.;:] |, except|, which)/;

/** Returns an option's default as Markdown, or an empty string if it has none. */
export function defaultText(option: Option): string {
  if (FROM_ADDRESS.has(option.name)) return "depends on `bind` and `advertise`";
  // Show no default for an optional `on…` callback, because its description already says what
  // happens if it is omitted.
  if (/^on[A-Z]/.test(option.name) && !option.isRequired) return "";
  const fallback = option.isRequired ? "required" : DEFAULT_SENTENCE.exec(option.description)?.[1];
  const stated = fallback?.replace(
    /^(?:[\d, ]+|true|false)$/,
    (value) => `\`${value.replaceAll(/[, ]/g, "")}\``,
  );
  return resolvedText(option) ?? stated ?? "";
}

function resolvedText({ name, owner }: Option): string | undefined {
  const key = name.split(".").at(-1) ?? name;
  const values = (RESOLVED[owner] ?? []).map((each = {}): unknown => Reflect.get(each, key));
  const [first] = values;
  if (first === undefined || key === "profile") return undefined;
  if (typeof first === "object" && !Array.isArray(first)) return "";
  const formatted = values.map(
    (value) => `\`${typeof value === "number" ? value : JSON.stringify(value)}\``,
  );
  if (new Set(formatted).size === 1) return formatted[0];
  return formatted.map((text, index) => `${PROFILES[index]} ${text}`).join(", ");
}
