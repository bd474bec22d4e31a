/**
 * Validates the `-format` flag for commands that do not exist in HashiCorp Serf. These commands
 * share one error message, because they have no HashiCorp Serf wording to match.
 */
import { fail } from "../connection/agent-connection.ts";
import { type Invocation, textFlag } from "../command.ts";

/** Runs `body` with the selected format. Returns its exit code, or 1 for an unknown format. */
export async function withFormat(
  { flags, terminal }: Invocation,
  body: (format: "text" | "json") => Promise<number>,
): Promise<number> {
  const format = textFlag(flags, "format") || "text";
  if (format === "text" || format === "json") return body(format);
  return fail(terminal, `Invalid format: ${format}. Choose text or json`);
}
