/**
 * `@x/agent/shell`: deprecated exports, kept for backwards compatibility. Our own packages use
 * `@x/agent/internal`.
 *
 * @packageDocumentation
 */
export {
  /** @deprecated Use `node:child_process`. */
  killShell,
  /** @deprecated Use `node:child_process`. */
  runShell,
  /** @deprecated Use `node:child_process`. */
  shellWord,
  /** @deprecated Use `node:child_process`. */
  startShell,
  /** @deprecated Use `node:child_process`. */
  type ShellOptions,
  /** @deprecated Use `node:child_process`. */
  type ShellOutcome,
  /** @deprecated Use `node:child_process`. */
  type ShellRun,
  /** @deprecated Use `node:child_process`. */
  type ShellSystem,
} from "../shell/shell.ts";
