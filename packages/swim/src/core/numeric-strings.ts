/**
 * Converts numeric options that are given as strings, as they come from environment variables. A
 * string would pass a range check, but adding it to a time would concatenate the two.
 */
import { argumentKinds } from "./argument-validation.ts";

/**
 * Converts a numeric string to a number, and a blank string to `undefined`, because an empty
 * environment variable means "not set". Other strings are left for the caller's validation.
 */
function parseNumber(value: string): string | number | undefined {
  if (value.trim() === "") return undefined;
  return Number.isNaN(Number(value)) ? value : Number(value);
}

/**
 * Applies `parseNumber` to the named options, and omits the blank ones. Never modifies `options`.
 *
 * @param names - the numeric options. Default: all options.
 * @internal
 */
export function parseNumbers<Options>(options: Options, names?: readonly string[]): Options {
  if (!argumentKinds.record.accepts(options)) return options;
  const given = options as Readonly<Record<string, unknown>>;
  const strings = (names ?? Object.keys(given)).filter((name) => typeof given[name] === "string");
  if (strings.length === 0) return options;
  // Keep the prototype, because callers may inherit options from an object of defaults.
  const parsed = { __proto__: Object.getPrototypeOf(given) as unknown, ...given };
  for (const name of strings) {
    const value = parseNumber(given[name] as string);
    Object.defineProperty(parsed, name, { value, enumerable: value !== undefined });
  }
  return parsed as Options;
}
