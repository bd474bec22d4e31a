/**
 * `docs/configuration.md`: every configuration key with its flag and default, read from the tables
 * that the agent itself uses.
 */
import { type ConfigKey, configKeys } from "../../../packages/agent/src/config/config-keys.ts";
import { flagName, type SettingKind } from "../../../packages/agent/src/config/settings/setting.ts";
import { shownDefault } from "../../../packages/agent/src/config/shown-config.ts";
import { markdownTable } from "./markdown-table.ts";

const kindNames: Readonly<Record<SettingKind, string>> = {
  text: "text",
  boolean: "true or false",
  count: "number",
  duration: "duration",
  list: "list of texts",
  items: "list",
  tags: "object",
  seconds: "duration or seconds",
};

/** The whole page. */
export function settingsPage(): string {
  const exact = configKeys.filter(({ usual, ignores }) => typeof usual !== "object" && !ignores);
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
    "- Files are read in the order given, a directory in the order of its `*.json` files, and flags come last. A later value replaces an earlier one, lists are joined, and tags are merged by key.",
    `- As in HashiCorp's agent, \`0\`, \`false\` and \`""\` count as not set, so they take back neither a default nor an earlier value. The agent warns where that may surprise. These keys take them as values: ${exact.map(({ key }) => code(key)).join(", ")}.`,
    "- A flag for a list or for tags may be repeated, and so may `-config-file` and `-config-dir`. Of a directory's `*.hcl` files, [services and checks](consul.md#consuls-files) are read. `serf agent -h` shows the form of each flag's value.",
    "- Durations are written as `500ms`, `30s`, `1m30s` or `24h`.",
    "- Unknown keys and wrong types stop the start, and every fault is named with its file.",
    "- A [reload](operating.md) (`serf reload` or `SIGHUP`) applies the keys that are marked so, and names every other key that has changed.",
    "- [A program](library.md#a-full-node) gives a setting to `startNode({ config })` under its name in a program, and a duration as a number in the unit that ends this name.",
    "",
    ...markdownTable(
      ["key", "flag", "in a program", "value", "default", "reload", "what it does"],
      configKeys.map(row),
    ),
    "",
  ].join("\n");
}

function row(setting: ConfigKey): readonly string[] {
  const { key, field = "", kind, help, choices, isReloaded } = setting;
  const flag = flagName(setting);
  return [
    code(key),
    flag === undefined ? "" : code(`-${flag}`),
    code(field),
    kindNames[kind],
    code(shownDefault(setting)),
    isReloaded ? "yes" : "",
    choices === undefined ? help : `${help} One of ${choices.map(code).join(", ")}.`,
  ];
}

function code(text: string): string {
  return text === "" ? "" : `\`${text}\``;
}
