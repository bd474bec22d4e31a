/**
 * Validates the `-format` flag of commands that HashiCorp Serf does not have, and whose error
 * messages therefore need not match HashiCorp Serf's.
 */
import { fail } from "./agent-connection.ts";
import { type Invocation, textFlag } from "./command.ts";

/** Runs `body` with the selected format. Returns its exit code, or 1 for an unknown format. */
export async function withFormat(
  { flags, terminal }: Invocation,
  body: (format: "text" | "json") => Promise<number>,
): Promise<number> {
  const format = textFlag(flags, "format") || "text";
  if (format === "text" || format === "json") return body(format);
  return fail(terminal, `Invalid format: ${format}. Choose text or json`);
}
