/** Argument parsing for the `pnpm sim` subcommands. Scenario flags are in `scenario-flags.ts`. */
import { parseArgs } from "node:util";
import { UsageError } from "./scenario.ts";

/**
 * Parses a subcommand's arguments into positional arguments (`words`), numeric flags and boolean
 * flags.
 *
 * @param numbers - the names of flags that take a number.
 * @param switches - the names of flags that take no value.
 * @throws {UsageError} if a value is not a non-negative number. `parseArgs` rejects unknown flags.
 */
export function readArguments(
  args: readonly string[],
  numbers: readonly string[],
  switches: readonly string[] = [],
): {
  readonly words: readonly string[];
  readonly numbers: Readonly<Record<string, number>>;
  readonly switches: ReadonlySet<string>;
} {
  const options = Object.fromEntries([
    ...numbers.map((name) => [name, { type: "string" }] as const),
    ...switches.map((name) => [name, { type: "boolean" }] as const),
  ]);
  const { positionals, values } = parseArgs({ args: [...args], options, allowPositionals: true });
  const given = Object.entries(values).filter(([name]) => numbers.includes(name));
  for (const [name, value] of given) {
    if (value === "" || !(Number(value) >= 0)) {
      throw new UsageError(`--${name}: "${value}": must be a number of at least 0`);
    }
  }
  return {
    words: positionals,
    numbers: Object.fromEntries(given.map(([name, value]) => [name, Number(value)])),
    switches: new Set(Object.keys(values).filter((name) => switches.includes(name))),
  };
}
