/**
 * The deprecated `@x/cli/usage` entry point, kept for backward compatibility. Packages in this
 * repository use `@x/cli/internal`.
 *
 * @packageDocumentation
 */
export {
  /** @deprecated Use `runCli` with the argument `-help`. */
  overview,
  /** @deprecated Use `runCli` with the argument `-help`. */
  usage,
} from "../usage.ts";
