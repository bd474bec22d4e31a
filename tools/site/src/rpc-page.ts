/** Generates the commands in `docs/reference/rpc.md` from their definitions. */
import { commands } from "../../../packages/agent/src/rpc/commands/command.ts";
import { code } from "./markdown.ts";

/** Display names for the RPC codec's types. */
const TYPE_NAMES: Readonly<Record<string, string>> = {
  text: "string",
  texts: "array of strings",
  textMap: "map of strings",
  groups: "a map of maps of strings",
  payload: "bytes or nil",
  members: "array of members",
  json: "`Json` string",
  keys: "messages, keys and counts",
  serviceResult: "a service result",
  joinAddresses: "array of maps",
  missingMembers: "array of maps",
};

/** Returns the blocks of Markdown. */
export function rpcBlocks(): readonly string[] {
  const items = Object.entries(commands).map(([name, { request, optional, response }]) => {
    const sent = fieldList(request) + (optional ? `; optionally ${fieldList(optional)}` : "");
    return `- **${name}**${sent && ` (${sent})`}${response ? ` returns ${fieldList(response)}` : ""}`;
  });
  return [items.join("\n")];
}

function fieldList(body: string | Readonly<Record<string, string>> | null): string {
  if (typeof body === "string") return TYPE_NAMES[body] ?? body;
  return Object.entries(body ?? {})
    .map(([name, type]) => `${code(name)} ${fieldList(type)}`)
    .join(", ");
}
