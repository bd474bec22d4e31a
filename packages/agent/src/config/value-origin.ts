/**
 * Remembers where each configuration value was set, for errors and warnings about it.
 *
 * Deviation: HashiCorp Serf's errors do not say which flag or file set a value.
 */
import type { AgentConfig } from "./agent-config.ts";
import type { ConfigFiles } from "./config-file.ts";
import { fieldKeys, settings } from "./config-keys.ts";
import type { PartialAgentConfig } from "./config-merge.ts";
import { flagName, isSet } from "./settings/setting.ts";

/** The flags and files from which a configuration was merged. */
export class ValueOrigins {
  readonly #flags: PartialAgentConfig;
  readonly #files: ConfigFiles["configs"];

  constructor(flags: PartialAgentConfig, files: ConfigFiles["configs"]) {
    this.#flags = flags;
    this.#files = files;
  }

  /**
   * @param item - the item that is meant, for lists and tags.
   * @returns an addition to the error text: ` (flag -profile)`, ` (key 'profile' in 'a.json')`, or
   *   nothing for a default.
   */
  of(field: keyof AgentConfig, item?: unknown): string {
    const setting = settings[field];
    const setsField = (config: PartialAgentConfig): boolean => {
      const value = config[field];
      if (Array.isArray(value)) return item === undefined ? value.length > 0 : value.includes(item);
      if (typeof value === "object") return Object.keys(value).length > 0;
      return isSet(setting, value);
    };
    return this.#lastOf(field, setsField, item);
  }

  /**
   * Warns about each 0, `false` or `""` that is unexpectedly treated as unset. That happens if the
   * value fails to override an earlier value, or if it is 0 and the default is not.
   */
  ignoredValues(merged: PartialAgentConfig): readonly string[] {
    const sources = [...this.#files.map(({ config }) => config), this.#flags];
    return fieldKeys.flatMap((setting) => {
      const { field } = setting;
      const setsField = (config: PartialAgentConfig): boolean => config[field] !== undefined;
      const value = sources.findLast(setsField)?.[field];
      if (value === undefined || isSet(setting, value) || value === merged[field]) return [];
      const earlier = this.of(field);
      if (earlier === "" && typeof value !== "number") return [];
      const kept = earlier === "" ? "the default" : `the earlier value${earlier}`;
      return `Warning: ${JSON.stringify(value)}${this.#lastOf(field, setsField)} is treated as unset, so ${kept} applies`;
    });
  }

  #lastOf(
    field: keyof AgentConfig,
    setsField: (config: PartialAgentConfig) => boolean,
    item?: unknown,
  ): string {
    const setting = settings[field];
    const flag = flagName(setting);
    if (flag !== undefined && setsField(this.#flags)) return ` (flag -${flag})`;
    const file = this.#files.findLast(({ config }) => setsField(config))?.file;
    // An entry from Consul's `service` or `check` key is still wrapped in that key, so report it.
    const [wrapperKey, other] =
      field === "services" && typeof item === "object" ? Object.keys(item ?? {}) : [];
    const written =
      other === undefined && (wrapperKey === "service" || wrapperKey === "check")
        ? wrapperKey
        : setting.key;
    return file === undefined ? "" : ` (key '${written}' in '${file}')`;
  }
}
