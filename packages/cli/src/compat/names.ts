/** The deprecated names of `@x/cli`. */
export {
  /** @deprecated Use the numbers 1 and 127. */
  exitFailure,
  /** @deprecated Use the numbers 1 and 127. */
  exitNoCommand,
} from "../command.ts";
export {
  /** @deprecated Use `runCli` with the argument `-help`. */
  overview,
  /** @deprecated Use `runCli` with the argument `-help`. */
  usage,
} from "../usage.ts";
