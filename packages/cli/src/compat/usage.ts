/**
 * `@x/cli/usage`, as it was released. Our own packages use `@x/cli/usage/internal`.
 *
 * @packageDocumentation
 */
export {
  /** @deprecated Use `runCli` with the argument `-help`. */
  overview,
  /** @deprecated Use `runCli` with the argument `-help`. */
  usage,
} from "../usage.ts";
