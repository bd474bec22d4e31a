/**
 * Creates the standard input of a script.
 *
 * Source: agent specification §6.
 */
import type { EventOrLoss } from "../events/agent-event.ts";
import { encodeName } from "@x/swim/wire/internal";

/**
 * Tabs and newlines separate fields and lines. Inside a field they are written as `\t` and `\n`.
 */
function escapeField(text: string): string {
  return text.replaceAll("\t", "\\t").replaceAll("\n", "\\n");
}

function memberLine(member: {
  readonly name: string;
  readonly endpoint: { readonly address: string };
  readonly tags: Readonly<Record<string, string>>;
}): string {
  const tags = Object.keys(member.tags)
    .sort()
    .map((name) => `${name}=${member.tags[name] ?? ""}`)
    .join(",");
  const fields = [member.name, member.endpoint.address, member.tags["role"] ?? "", tags];
  return `${fields.map(escapeField).join("\t")}\n`;
}

/**
 * For member events, one line for each member: `name TAB address TAB role TAB k=v,k=v`. For user
 * events and queries, the payload. A newline is added unless the payload is empty or ends with one.
 */
export function scriptInput(event: EventOrLoss): Uint8Array {
  if (event.kind === "user" || event.kind === "query") {
    const { payload } = event;
    if (payload.length === 0 || payload.at(-1) === 0x0a) return payload;
    const line = new Uint8Array(payload.length + 1);
    line.set(payload);
    line[payload.length] = 0x0a;
    return line;
  }
  return encodeName(event.members.map(memberLine).join(""));
}
