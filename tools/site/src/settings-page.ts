/** Generates `docs/reference/configuration.md` from the agent's setting definitions. */
import { type ConfigKey, configKeys } from "../../../packages/agent/src/config/config-keys.ts";
import { flagName, type SettingKind } from "../../../packages/agent/src/config/settings/setting.ts";
import { shownDefault } from "../../../packages/agent/src/config/redacted-config.ts";
import { markdownTable } from "./markdown-table.ts";

const kindNames: Readonly<Record<SettingKind, string>> = {
  text: "string",
  boolean: "boolean",
  count: "number",
  duration: "duration",
  list: "array of strings",
  items: "array",
  tags: "object",
  seconds: "duration or seconds",
};

export function settingsPage(): string {
  const exact = configKeys.filter(
    ({ defaultValue, ignores }) => typeof defaultValue !== "object" && !ignores,
  );
  return [
    "# Agent configuration",
    "",
    "<!-- Generated from the source by `npx vitest run tools/site -u`. -->",
    "",
    "`serf agent` reads the JSON files given with `-config-file` and `-config-dir`, and then applies its command-line flags. A file looks like this:",
    "",
    "```json",
    '{ "node_name": "web-1", "tags": { "role": "web" }, "retry_join": ["10.0.0.1"] }',
    "```",
    "",
    "- Files are read in the order given, and the `*.json` files in a directory are read in order of their names. Flags are applied last. A later value replaces an earlier value, except that arrays are concatenated and tags are merged by key.",
    `- As in HashiCorp Serf, \`0\`, \`false\` and \`""\` are treated as unset, so they override neither a default nor an earlier value. The agent logs a warning where this could be surprising. To undo an earlier value, remove it from its file. The following settings are exceptions and do accept these values: ${exact.map(({ key }) => code(key)).join(", ")}.`,
    "- You can repeat `-config-file`, `-config-dir`, and any flag that sets an array or tags. `serf agent -h` shows the syntax of each flag.",
    "- The agent also reads [service and health check definitions](../guides/consul.md#json-and-hcl-files) from the `*.hcl` files in a configuration directory.",
    "- Durations are written as `500ms`, `30s`, `1m30s` or `24h`.",
    "- The agent does not start if a setting is unknown or has the wrong type. It reports every error with the name of the file.",
    "- A [reload](../operations/operating.md) (`serf reload` or `SIGHUP`) applies the settings that are marked as reloadable. It lists any other changed settings, which need a restart.",
    "- To [embed an agent](../guides/libraries.md#embedding-a-full-agent), pass settings to `startNode({ config })` under their library names. Durations are numbers there, and the suffix of the name gives the unit.",
    "",
    ...markdownTable(
      ["Setting", "Flag", "Library name", "Type", "Default", "Reloadable", "Description"],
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
