/** Generates the table of commands in `docs/reference/rpc.md` from their definitions. */
import { commands } from "../../../packages/agent/src/rpc/commands/command.ts";
import { code, markdownTable } from "./markdown.ts";

/** Display names for the RPC codec's types. */
const TYPE_NAMES: Readonly<Record<string, string>> = {
  text: "string",
  texts: "array of strings",
  textMap: "map of strings",
  groups: "map of maps of strings",
  payload: "bytes or nil",
  members: "array of members",
  json: "`Json` string",
  keys: "messages, keys and counts",
  serviceResult: "service result",
  joinAddresses: "array of maps",
  missingMembers: "array of maps",
};

/** Returns the blocks of Markdown. */
export function rpcBlocks(): readonly string[] {
  const rows = Object.entries(commands).map(([name, { request, optional, response }]) => [
    code(name),
    fieldList(request) + (optional ? `; optionally ${fieldList(optional)}` : ""),
    fieldList(response),
  ]);
  return [markdownTable(["Command", "Request", "Response"], rows)];
}

function fieldList(body: string | Readonly<Record<string, string>> | null): string {
  if (typeof body === "string") return TYPE_NAMES[body] ?? body;
  return Object.entries(body ?? {})
    .map(([name, type]) => `${code(name)} ${fieldList(type)}`)
    .join(", ");
}
