/**
 * `docs/configuration.md`: every configuration key with its flag and default, read from the tables
 * that the agent itself uses.
 */
import { type ConfigKey, configKeys } from "../../../packages/agent/src/config/config-keys.ts";
import { keyHelp } from "./key-help.ts";
import { markdownTable } from "./markdown-table.ts";

const kindNames: Readonly<Record<ConfigKey["kind"], string>> = {
  text: "text",
  claim: "true or false",
  count: "number",
  duration: "duration",
  list: "list of texts",
  items: "list",
  tags: "object",
  switch: "true or false",
  seconds: "duration or seconds",
  "ignored-claim": "true or false",
};

/** The whole page. */
export function settingsPage(): string {
  const rows = configKeys.map((entry) => [
    `\`${entry.key}\``,
    "flag" in entry && entry.flag !== undefined ? `\`-${entry.flag}\`` : "",
    kindNames[entry.kind],
    "usual" in entry ? shownDefault(entry, entry.usual) : "",
    "isReloaded" in entry ? "yes" : "",
    keyHelp[entry.key] ?? "",
  ]);
  return [
    "# Configuration of the agent",
    "",
    "<!-- Made from the code by `npx vitest run tools/site -u`. -->",
    "",
    "`serf agent` reads JSON files with `-config-file` and `-config-dir`, then its flags:",
    "",
    "```json",
    '{ "node_name": "web-1", "tags": { "role": "web" }, "retry_join": ["10.0.0.1"] }',
    "```",
    "",
    "- Files are read in the order given, a directory in the order of its `*.json` files, and flags come last. A later text or number replaces an earlier one, lists are joined, and tags are merged by key. `true` cannot be taken back by a later file.",
    "- Durations are written as `500ms`, `30s`, `1m30s` or `24h`.",
    "- Unknown keys and wrong types stop the start, and every fault is named with its file.",
    "- A [reload](operating.md) (`serf reload` or `SIGHUP`) applies the keys that are marked so, and names every other key that has changed.",
    "",
    ...markdownTable(["key", "flag", "value", "default", "reload", "what it does"], rows),
    "",
  ].join("\n");
}

function shownDefault(entry: ConfigKey, value: unknown): string {
  if (entry.kind === "duration") return value === 0 ? "0" : `\`${durationText(Number(value))}\``;
  if (typeof value === "number" || typeof value === "boolean") return String(value);
  return typeof value === "string" && value !== "" ? `\`${value}\`` : "";
}

function durationText(milliseconds: number): string {
  const hours = milliseconds / 3_600_000;
  return Number.isInteger(hours) ? `${hours}h` : `${milliseconds / 1_000}s`;
}
