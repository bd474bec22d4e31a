/**
 * Finds flags that the parser does not read as flags. Only the names of known flags are reported,
 * because any other text may be a key or token.
 *
 * Deviation: HashiCorp Serf parses these command lines in the same way, and then runs the command.
 */
import type { FlagSpec } from "./flag-syntax.ts";

/** Returns the flags that the words look like, in order. */
export function flagsIn(args: readonly string[], specs: readonly FlagSpec[]): FlagSpec[] {
  return args.flatMap((arg) => {
    const given = /^--?([^=]+)/.exec(arg)?.[1];
    return specs.filter(({ name }) => name === given);
  });
}

/**
 * Returns a warning for each flag that takes the next flag as its value, as `-role $ROLE -encrypt=KEY`
 * does if the variable is empty. The command line need not be valid.
 *
 * @param options - `hasTrailingFlags` continues past positional arguments.
 */
export function missingValueWarnings(
  args: readonly string[],
  specs: readonly FlagSpec[],
  options: { readonly hasTrailingFlags?: boolean } = {},
): string[] {
  const warnings = swallowedFlags(args, specs, options).map(
    ({ flag, taken }) =>
      `-${flag.name} takes the following -${taken.name} as its value, not as a flag. ` +
      `Check for an empty variable after -${flag.name}, or write -${flag.name}=VALUE.`,
  );
  return [...new Set(warnings)];
}

/** A flag, `taken`, that the parser reads as the value of the flag before it. */
interface SwallowedFlag {
  readonly flag: FlagSpec;
  readonly taken: FlagSpec;
  /** The position of `taken` in the command line. */
  readonly index: number;
}

/** Finds the flags that `missingValueWarnings` warns about. */
export function swallowedFlags(
  args: readonly string[],
  specs: readonly FlagSpec[],
  { hasTrailingFlags = false }: { readonly hasTrailingFlags?: boolean } = {},
): SwallowedFlag[] {
  const swallowed: SwallowedFlag[] = [];
  for (let index = 0; index < args.length; index += 1) {
    const arg = args[index] ?? "";
    const [flag] = flagsIn([arg], specs);
    if (arg === "--" || (flag === undefined && !hasTrailingFlags)) break;
    if (flag === undefined || flag.kind === "boolean" || arg.includes("=")) continue;
    index += 1;
    const [taken] = flagsIn([args[index] ?? ""], specs);
    if (taken !== undefined) swallowed.push({ flag, taken, index });
  }
  return swallowed;
}
