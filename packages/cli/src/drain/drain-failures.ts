/** The errors of `serf drain`, which also say whether the drain stays active. */
import { escapeControls } from "@x/support";
import type { DrainTarget } from "@x/services";
import { targetFlag } from "@x/services/internal";
import { fail } from "../connection/agent-connection.ts";
import type { Terminal } from "../terminal.ts";

/** Starts the error for a warning under -strict. */
export const STRICT_ERROR = "Error: -strict treats warnings as errors.";

/** Says how to end the drain. Without `isCertain`, the notice does not claim that there is one. */
export function stillActiveNotice(
  target: DrainTarget,
  { isCertain = true }: { readonly isCertain?: boolean } = {},
): string {
  const command = `serf drain -off${escapeControls(targetFlag(target))}`;
  return `${isCertain ? "The" : "Any"} drain stays active until you run ${command}`;
}

/** Fails because the state of the drain is unknown. */
export function failUnverified(terminal: Terminal, target: DrainTarget, reason: string): number {
  const text = `Error: cannot verify the drain: ${escapeControls(reason)}`;
  return fail(terminal, `${text}\n${stillActiveNotice(target, { isCertain: false })}`);
}

/** Fails although the drain is in effect. */
export function failDrain(
  terminal: Terminal,
  target: DrainTarget,
  errors: readonly string[],
): number {
  const lines = errors.map((text) => `Error: ${escapeControls(text)}\n`);
  return fail(terminal, `${lines.join("")}${stillActiveNotice(target)}`);
}
